package io.muster.traffic.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditSearchTest {
    private static final Instant NOON = Instant.parse("2030-01-31T12:00:00Z");

    private final Map<String, Log> logs = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private Instant since = Instant.MIN;
    private String user = "";

    /// A member's file. Without a history, it has the lines of 0.4.0.
    private static final class Log {
        private final String member;
        private final StringBuilder text = new StringBuilder();
        private String history = "";
        private int run;
        private int sequence;

        Log(String member) {
            this.member = member;
        }

        Log start(int second, String newHistory) {
            history = newHistory;
            run++;
            sequence = 0;
            return add(second, "Audit/Start", "");
        }

        Log lists(int second, String batch, int raftIndex, String... others) {
            details(
                    second,
                    "Audit/Member",
                    "'id':'%s','batch':'%s','raftIndex':'%d'".formatted(member, batch, raftIndex));
            for (String other : others) {
                details(second, "Audit/Member", "'id':'" + other + "','name':'" + other + "'");
            }
            return this;
        }

        Log sees(int second, String peer, String batch) {
            return details(second, "Audit/Peer", "'id':'" + peer + "','batch':'" + batch + "'");
        }

        Log stop(int second, int raftIndex) {
            return details(second, "Audit/Stop", "'raftIndex':'" + raftIndex + "'");
        }

        Log details(int second, String operation, String details) {
            return add(second, operation, ",'details':{" + details + "}");
        }

        Log v3(int second, int revision) {
            return add(second, "KV/Put", ",'api':'v3','keys':[{'action':'put','key':'/k'}],'revision':" + revision);
        }

        Log v2(int second, int index) {
            return add(second, "PUT /v2/keys", ",'api':'v2','keys':[{'action':'put','key':'/k'}],'index':" + index);
        }

        Log revoked(int second, int revision, String more) {
            String keys = history.isEmpty() ? "" : ",'keys':[{'action':'delete','key':'/k','deleted':1}]";
            return add(
                    second,
                    "Lease/LeaseRevoke",
                    ",'api':'v3','details':{'lease':'1'},'revision':" + revision + keys + more);
        }

        Log add(int second, String operation, String more) {
            String added = history.isEmpty() ? "" : ",'run':'" + run + "','history':'" + history + "'";
            text.append(("{'format':1,'time':'" + NOON.plusSeconds(second) + "','member':'" + member + "','memberId':'"
                            + member + "','sequence':" + ++sequence + ",'operation':'" + operation + "','result':'ok'"
                            + added + more + "}\n")
                    .replace('\'', '"'));
            return this;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "h"})
    void ordersEachApiByItsNumbersAlthoughAClockIsAhead(String history) throws IOException {
        log("a").start(100, history).v3(101, 2).v2(102, 70).v3(103, 4);
        log("b").start(0, history).v3(1, 3).v2(2, 71).v3(3, 5);

        assertEquals("a2 a70 b3 a4 b71 b5", search());
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "h"})
    void keepsReusedRevisionsAfterARestoreApart(String history) throws IOException {
        String restored = history.isEmpty() ? "" : "other";
        log("a").start(0, history)
                .v3(1, 5)
                .v3(3, 7)
                .stop(4, 0)
                .start(10, restored)
                .v3(13, 6);
        log("b").start(0, history)
                .v3(2, 6)
                .stop(4, 0)
                .start(10, restored)
                .v3(12, 7)
                .v3(14, 8);
        log("c").start(0, history).v3(3, 8).stop(4, 0).start(10, restored).v3(11, 5);

        assertEquals("a5 b6 a7 c8 c5 a6 b7 b8", search());
    }

    @Test
    void ordersMoreLinesThanFitTheWindowOrSaysSo() throws IOException {
        for (String history : List.of("h", "")) {
            logs.clear();
            log("a").start(0, history);
            log("b").start(0, history);
            for (int i = 1; i <= 30_000; i++) {
                log("a").v3(100_000 + i, 2 * i);
                log("b").v3(i, 2 * i + 1);
            }
            boolean ordered = search().startsWith("a2 b3 a4 b5");
            assertEquals(!history.isEmpty(), ordered);
            assertEquals(ordered, warnings.isEmpty(), warnings::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "h"})
    void showsARevocationOnceWithItsSender(String historyOfReceiver) throws IOException {
        log("a").start(0, "h").revoked(1, 5, ",'applied':true");
        log("b").start(0, historyOfReceiver).revoked(2, 5, ",'user':'ann'");
        log("c").start(0, "h").revoked(500, 5, ",'applied':true");

        assertEquals("b5", search());
        user = "ann";
        assertEquals("b5", search());
        since = NOON.plusSeconds(100);
        user = "";
        assertEquals("", search());
        assertEquals(List.of(), warnings);
    }

    @Test
    void saysThat040NamedNoKeysOfLeases() throws IOException {
        log("a").start(0, "").revoked(1, 5, "");

        assertEquals("", search());
        assertWarning("1 ends of leases without their keys");
    }

    @Test
    void findsNoGapInCompleteFiles() throws IOException {
        log("a").start(0, "h")
                .lists(0, "10", 0, "b", "c")
                .sees(1, "b", "7000000000000005")
                .sees(2, "c", "55");
        log("a").sees(20, "b", "2000000000000001").stop(30, 50);
        log("b").start(0, "h")
                .lists(0, "7000000000000000", 0, "a", "c")
                .v3(1, 2)
                .stop(5, 9);
        log("b").start(10, "h")
                .lists(10, "2000000000000000", 9, "a", "c")
                .v3(20, 3)
                .stop(21, 12);
        log("c").start(0, "");

        assertEquals("b2 b3", search());
        assertEquals(List.of(), warnings);
    }

    @Test
    void reportsAMemberWithoutFilesUntilItsRemoval() throws IOException {
        log("a").start(0, "h").lists(0, "10", 0, "b");
        log("a").details(5, "Audit/Member", "'id':'b','name':'b','removed':'true'")
                .v3(20, 2);

        search();
        assertWarning("no file has the log of member b");
        since = NOON.plusSeconds(6);
        search();
        assertEquals(List.of(), warnings);
    }

    @Test
    void reportsARunWithoutTheLog() throws IOException {
        log("a").start(0, "h").lists(0, "10", 0).stop(5, 9).start(20, "h").lists(20, "7000000000000000", 11);
        search();
        assertWarning("lines of member a are missing between 2030-01-31T12:00:05Z and 2030-01-31T12:00:20Z");

        logs.clear();
        log("a").start(0, "h").lists(0, "10", 0, "b").stop(5, 9);
        log("b").start(0, "h").lists(0, "20", 0, "a").sees(9, "a", "7000000000000000");
        search();
        assertWarning("member a received writes from 2030-01-31T12:00:09Z on that are missing");
    }

    @Test
    void reportsAPeriodBeforeTheOldestFile() throws IOException {
        log("a").start(0, "h").text.setLength(0);
        log("a").v3(10, 2);

        search();
        assertEquals(List.of(), warnings);
        since = NOON;
        search();
        assertWarning("lines of member a are missing before");
    }

    private Log log(String member) {
        return logs.computeIfAbsent(member, Log::new);
    }

    private String search() throws IOException {
        warnings.clear();
        List<AuditReader> readers = new ArrayList<>();
        for (Log log : logs.values()) {
            byte[] bytes = log.text.toString().getBytes(StandardCharsets.UTF_8);
            readers.add(new AuditReader(log.member, new ByteArrayInputStream(bytes)));
        }
        var query = new AuditQuery(AuditQuery.Keys.ofKey("/k"), user, since, Instant.MAX, false);
        var search = new AuditSearch(readers, query, warnings::add);
        List<AuditLine> found = new ArrayList<>();
        for (var match = search.next(); match != null; match = search.next()) {
            found.add(match.line());
        }
        return found.stream().map(line -> line.member() + line.position()).collect(Collectors.joining(" "));
    }

    private void assertWarning(String part) {
        assertTrue(warnings.size() == 1 && warnings.getFirst().contains(part), warnings::toString);
    }
}
