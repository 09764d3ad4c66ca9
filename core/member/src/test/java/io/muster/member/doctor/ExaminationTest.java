package io.muster.member.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.TlsAdvice;
import io.muster.common.tls.TlsRefusal;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.keyspace.wire.Exposure;
import io.muster.member.health.Divergence;
import io.muster.member.peer.CallingPeer;
import io.muster.member.peer.DialFailure;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Vitals;
import io.muster.member.voters.Observation;
import io.muster.member.voters.Observed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExaminationTest {
    private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long INDEX = 5000;

    /// The third member's report; the other two are healthy.
    private static final class Report {
        boolean connected = true;
        boolean learner;
        boolean refuses;
        boolean full;
        boolean lacksLog;
        long index = INDEX;
        long skew;
        long delay;
        int disk = 89;
        int quota = 79;
        int certificateDays = 31;
        String version = "1.0";
        String trouble = "";
        String balancer = "";
        List<String> alarms = List.of();
        List<String> open = List.of();
        List<Long> oneWay = List.of();
        List<Long> removed = List.of();
        List<String> peerUrls = List.of();
        CallingPeer caller = CallingPeer.UNKNOWN;
        int target = 2;
        List<String> secrets = List.of("old");
        List<Problem> warnings = List.of();

        @Nullable
        Boolean audits;

        Observed as(long id) {
            var vitals = new Vitals(
                    NOW + skew,
                    List.of(),
                    oneWay,
                    removed,
                    peerUrls,
                    lacksLog,
                    3,
                    refuses,
                    full,
                    disk,
                    quota,
                    alarms,
                    Map.of("cert-file", NOW / 1000 + certificateDays * 86_400L),
                    open,
                    false,
                    target,
                    warnings,
                    secrets,
                    null,
                    audits);
            return new Observed(
                    new MemberInfo(
                            id,
                            "m" + id,
                            List.of("http://m" + id + ":2380"),
                            balancer.isEmpty()
                                    ? List.of("http://m" + id + ":2379")
                                    : List.of("http://m" + id + ":2379", balancer),
                            learner),
                    connected,
                    caller,
                    connected ? new MemberFigures(version, index, 1, 1, trouble, vitals) : null,
                    0,
                    delay);
        }
    }

    @Test
    void findsNothingBelowTheThresholds() {
        assertEquals("", findings(third -> {
            third.index = INDEX - 1000;
            third.skew = 1000;
            third.peerUrls = List.of("http://m3:2380");
        }));
    }

    @Test
    void findsProblemsOfAMember() {
        assertEquals("error member-down 3", findings(third -> third.connected = false));
        assertEquals("error member-down 1", findings(third -> third.oneWay = List.of(1L)));
        assertEquals("warning peer-url 3", findings(third -> third.peerUrls = List.of("http://new:2380")));
        assertEquals("warning lag 3", findings(third -> third.index = INDEX - 1001));
        assertEquals("warning lag 3", findings(third -> third.lacksLog = true));
        assertEquals("warning disk-space 3", findings(third -> third.disk = 90));
        assertEquals("warning slow-disk 3", findings(third -> third.trouble = "slow"));
        assertEquals("error writes-refused 3", findings(third -> {
            third.trouble = "full";
            third.refuses = true;
        }));
        assertEquals("warning cert-file 3", findings(third -> third.certificateDays = 29));
        assertEquals("error cert-file 3", findings(third -> third.certificateDays = -1));
    }

    @Test
    void findsProblemsOfTheCluster() {
        assertEquals("warning member-count", findings(third -> third.learner = true));
        assertEquals("error removed-members", findings(third -> third.removed = List.of(4L)));
        assertEquals("warning versions", findings(third -> third.version = "1.1"));
        assertEquals("warning secret-mismatch", findings(third -> third.secrets = List.of("old", "new")));
        assertEquals("warning quota", findings(third -> third.quota = 80));
        assertEquals("error quota", findings(third -> third.alarms = List.of("NOSPACE")));
        assertEquals("warning auth-v2, warning auth-v3", findings(third -> third.open = List.of("v2", "v3")));
        assertEquals("warning auth-peer", findings(third -> third.warnings = List.of(Exposure.PEER.warning())));
        assertEquals("error quorum", findings(false, Divergence.NONE, new Report()));
        assertEquals("error fenced", findings(false, Divergence.NONE.withFence("the cause", 0), new Report()));
        assertEquals("error divergence 3", findings(true, new Divergence(Set.of(3L), Set.of(), false), new Report()));
    }

    @Test
    void tellsAMovedMemberAndARestartLoopFromAStoppedOne() {
        String moved = down(new CallingPeer("10.0.0.9", 0)).remedy();
        assertTrue(moved.contains("etcdctl member update 3 http://10.0.0.9:2380."), moved);
        assertTrue(down(new CallingPeer("", 3)).problem().contains("restart loop"));
        assertTrue(down(new CallingPeer("", 2)).remedy().startsWith("start its service"));
        assertEquals("warning restarts 3", findings(third -> third.caller = new CallingPeer("10.0.0.3", 3)));
    }

    @Test
    void allowsThatAnAbsentMemberWaitsInItsStart() {
        var added = new Observed(
                new MemberInfo(3, "", List.of("http://m3:2380"), List.of()), false, CallingPeer.UNKNOWN, null, 0, 0);
        var members = List.of(new Report().as(1), new Report().as(2), added);
        for (boolean quorum : List.of(true, false)) {
            String remedy = examine(quorum, INDEX, Divergence.NONE, Set.of(1L, 2L), members, 3, null).stream()
                    .filter(found -> found.problem().contains("has never started"))
                    .findFirst()
                    .orElseThrow()
                    .remedy();
            assertTrue(remedy.startsWith("if its process runs, it waits to join"), remedy);
            assertEquals(quorum, remedy.contains("an empty data directory"), remedy);
        }
        assertTrue(down(CallingPeer.UNKNOWN).remedy().contains("what it waits for"));
    }

    @Test
    void advisesNoStartOrRemovalOfAMemberThatRuns() {
        String url = "https://m3:2380";
        var advice = new TlsAdvice("its clock is wrong", "correct it");
        var refused =
                new CallingPeer("", 0, Optional.of(new DialFailure.RefusedByTls(url, new TlsRefusal.Other(), advice)));
        assertEquals(
                "member m3 is cut off by TLS at https://m3:2380: its clock is wrong",
                down(refused).problem());
        assertEquals("correct it", down(refused).remedy());
        assertTrue(down(new CallingPeer("", 0, Optional.of(new DialFailure.Silent(url))))
                .remedy()
                .contains("paused"));
        assertTrue(down(new CallingPeer("10.0.0.9", 0, Optional.of(new DialFailure.Silent(url))))
                .remedy()
                .contains("paused"));

        Report other = new Report();
        other.connected = false;
        other.caller = refused;
        var members = List.of(new Report().as(1), other.as(2), other.as(3));
        for (Problem found : examine(false, INDEX, Divergence.NONE, Set.of(1L, 2L, 3L), members, 3, null)) {
            assertFalse(found.remedy().matches(".*(start|remove|recover|readdress).*"), found.remedy());
        }
    }

    @Test
    void warnsOfAClientUrlThatSeveralMembersAdvertise() {
        assertEquals("warning client-url", findings(third -> third.balancer = "http://m1:2379"));
        assertEquals("", findings(third -> third.balancer = "http://balancer:2379"));
    }

    @Test
    void advisesDeletesOnlyWhileAQuorumFollowsTheLog() {
        Report full = new Report();
        full.full = true;
        full.index = 1;
        assertEquals("error writes-refused 3", findings(true, Divergence.NONE, full));
        assertTrue(remedies(Divergence.NONE, new Report(), new Report(), full).contains("delete v2 keys"));

        Report refusing = new Report();
        refusing.refuses = true;
        refusing.trouble = "stalled";
        Report down = new Report();
        down.connected = false;
        String remedies = remedies(Divergence.NONE, refusing, down, full);
        assertTrue(remedies.startsWith("quorum: start the voters that are down"), remedies);
        for (String futile : List.of("delete", "without a restart", "member remove", "recover")) {
            assertFalse(remedies.contains(futile), remedies);
        }
    }

    @Test
    void offersTheOriginalMemberFirstIfThatLiftsTheFence() {
        Report sound = new Report();
        String liftable = remedies(Divergence.NONE.withFence("the cause", 0xa3), sound, sound, sound);
        assertTrue(liftable.matches(".*start the original member a3.*etcdctl recover.*"), liftable);
        assertFalse(remedies(Divergence.NONE.withFence("the cause", 0), sound, sound, sound)
                .contains("original"));
    }

    private static String remedies(Divergence divergence, Report first, Report second, Report third) {
        var members = List.of(first.as(1), second.as(2), third.as(3));
        return examine(true, INDEX, divergence, Set.of(1L, 2L, 3L), members, 3, null).stream()
                .map(found -> found.check() + ": " + found.remedy())
                .collect(Collectors.joining("\n"));
    }

    @Test
    void onlyWarnsOfAMissingVoter() {
        assertEquals("warning target-size", findings(third -> third.target = 5));
    }

    @Test
    void tellsTheTwoMembersOfAReplacementApart() {
        var old = new Observed(
                new MemberInfo(4, "m3", List.of("http://old:2380"), List.of()), false, CallingPeer.UNKNOWN, null, 0, 0);
        var members = List.of(new Report().as(1), new Report().as(2), new Report().as(3), old);
        var replacement = new Examination.Replacement(3, 4);

        assertEquals(
                List.of("member m3 (4) is unreachable at http://old:2380", "member m3 (3) is replacing member m3 (4)"),
                examine(true, INDEX, Divergence.NONE, Set.of(1L, 2L, 4L), members, 3, replacement).stream()
                        .map(Problem::problem)
                        .toList());
    }

    private static Problem down(CallingPeer caller) {
        Report third = new Report();
        third.connected = false;
        third.caller = caller;
        var members = List.of(new Report().as(1), new Report().as(2), third.as(3));
        return examine(true, INDEX, Divergence.NONE, Set.of(1L, 2L, 3L), members, 3, null)
                .getFirst();
    }

    @Test
    void promisesNoElectionWhenASlowDiskHoldsUpTheQuorum() {
        Report slow = new Report();
        slow.trouble = "slow";
        var members = List.of(new Report().as(1), slow.as(2), slow.as(3));

        String remedy = examine(false, INDEX, Divergence.NONE, Set.of(1L, 2L, 3L), members, 3, null)
                .getFirst()
                .remedy();

        assertEquals("repair or relieve the slow disk of member m2, member m3", remedy.split(";", -1)[0]);
    }

    @Test
    void blamesAMemberWithoutAnAuditLogOnlyIfAnotherHasOne() {
        assertEquals("", findings(third -> third.audits = false));
        Report with = new Report();
        with.audits = true;
        Report without = new Report();
        without.audits = false;
        var members = List.of(with.as(1), new Report().as(2), without.as(3));

        assertEquals(
                List.of("audit-off 3"),
                examine(true, INDEX, Divergence.NONE, Set.of(1L, 2L, 3L), members, 3, null).stream()
                        .map(found -> found.check() + " " + found.member())
                        .toList());
    }

    @Test
    void blamesOnlyTheOddClockAndNoSlowResponse() {
        assertEquals("warning clock 3", findings(third -> third.skew = 1500));
        assertEquals("warning clock 3", findings(third -> third.skew = -1500));
        assertEquals("", findings(third -> {
            third.skew = 1500;
            third.delay = 1600;
        }));
    }

    // These reports have no Resilience and no links, whose checks PromiseTest covers.
    private static List<Problem> examine(
            boolean quorum,
            long index,
            Divergence divergence,
            Set<Long> voters,
            List<Observed> members,
            int target,
            Examination.@Nullable Replacement replacement) {
        Voters seen = new Observation(members, voters, voters, Set.of(), target, 0).judge();
        return new Examination(quorum, index, divergence, voters, members, seen, replacement, List.of(), null)
                .findings().stream()
                        .filter(found -> !List.of("incomplete", "peer-link").contains(found.check()))
                        .toList();
    }

    private static String findings(Consumer<Report> change) {
        Report third = new Report();
        change.accept(third);
        return findings(true, Divergence.NONE, third);
    }

    private static String findings(boolean quorum, Divergence divergence, Report third) {
        return examine(
                        quorum,
                        INDEX,
                        divergence,
                        third.learner ? Set.of(1L, 2L) : Set.of(1L, 2L, 3L),
                        List.of(new Report().as(1), new Report().as(2), third.as(3)),
                        third.target,
                        null)
                .stream()
                .map(found -> (found.severity() + " " + found.check() + " " + found.member()).strip())
                .collect(Collectors.joining(", "));
    }
}
