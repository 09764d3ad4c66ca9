package io.muster.keyspace.reboot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.reboot.Quorum.Member;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumTest {
    /// Members are letters, a capital one is down. Each runs on the machine of its letter; x and y have none.
    @ParameterizedTest
    @CsvSource({
        // all are up
        "a,     a, '',  may",
        "ab,    a, '',  may",
        "abc,   a, '',  may",
        // a member is down that nobody reboots
        "abC,   a, '',  down",
        "abC,   a, x,   down",
        "abcdE, a, '',  down",
        "abC,   c, '',  down",
        // others reboot
        "abC,   a, c,   quorum",
        "abc,   a, b,   quorum",
        "abcdE, a, e,   may",
        "abcde, a, e,   may",
        "abcDE, a, de,  quorum",
        // machines without members
        "abc,   x, b,   may",
        "abc,   a, x,   may",
        "abC,   x, c,   may",
        "abC,   x, '',  down",
        "abc,   x, y,   may",
    })
    void aRebootLeavesAQuorum(String members, String machine, String holders, String answer) {
        Map<String, Set<String>> notes = new HashMap<>();
        letters(members.toLowerCase(Locale.ROOT)).forEach(letter -> notes.put(letter, Set.of("id-" + letter)));
        assertEquals(answer, answer(members, "infra-", machine, holders, notes), "known by their notes");
        assertEquals(answer, answer(members, "", machine, holders, Map.of()), "known by their names");
    }

    /// As when programs on one machine ask for others.
    @Test
    void theSameMemberIsNotMissedTwice() {
        Map<String, Set<String>> notes = Map.of("x", Set.of("id-a"), "y", Set.of("id-a"));
        assertEquals("may", answer("abc", "infra-", "x", "y", notes));
    }

    private static String answer(
            String members, String prefix, String machine, String holders, Map<String, Set<String>> notes) {
        var quorum = new Quorum(letters(members).stream()
                .map(letter -> {
                    String small = letter.toLowerCase(Locale.ROOT);
                    return new Member("id-" + small, prefix + small, letter.equals(small), false);
                })
                .toList());
        return quorum.objection(new TreeSet<>(letters(holders)), machine, notes)
                .map(reason -> reason.contains("is down") ? "down" : "quorum")
                .orElse("may");
    }

    private static List<String> letters(String text) {
        return Arrays.stream(text.split("", -1))
                .filter(letter -> !letter.isEmpty())
                .toList();
    }

    @Test
    void aVoterWaitsForTheSuccessorOfARetiredOne() {
        var two = List.of(new Quorum.Member("1", "one", true, false), new Quorum.Member("2", "two", true, false));

        assertEquals(
                Optional.of(
                        "the keyspace has 2 of its 3 members, and needs both: wait until another one votes, or see etcdctl doctor to keep this size"),
                new Quorum(two, 3).objection(Set.of(), "one", Map.of()));
        assertEquals(Optional.empty(), new Quorum(two, 3).objection(Set.of(), "worker", Map.of()));
        assertEquals(Optional.empty(), new Quorum(two, 2).objection(Set.of(), "one", Map.of()));
    }

    @Test
    void advisesNoRemovalOfAMemberThatTlsCutsOff() {
        var quorum = new Quorum(List.of(new Quorum.Member("1", "one", false, false, true)));

        assertEquals(
                Optional.of(
                        "member one of the keyspace is down or cut off by TLS: etcdctl doctor names the cause, such as a wrong clock"),
                quorum.objection(Set.of(), "machine", Map.of()));
    }
}
