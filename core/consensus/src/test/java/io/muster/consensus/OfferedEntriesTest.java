package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.RaftEndpoint;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 of three has missed membership changes, and takes them over from the damaged member 2.
class OfferedEntriesTest {
    private static final long START = 10;

    private final BenchNode bench = BenchNode.restored(1, START, 1, List.of());
    private final OfferedEntries offers = new OfferedEntries(bench.inner(), bench::receive);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void theLatestConfigurationCounts(int entriesPerOffer) {
        List<Operation> log = List.of(
                new GroupChangeEntry(GroupStep.ADD_LEARNER, new MemberEndpoint(4), firstMembers(4), firstMembers(3)),
                new GroupChangeEntry(GroupStep.PROMOTE, new MemberEndpoint(4), firstMembers(4), firstMembers(4)),
                Operation.NewTerm.INSTANCE,
                new GroupChangeEntry(GroupStep.ADD_LEARNER, new MemberEndpoint(5), firstMembers(5), firstMembers(4)),
                new GroupChangeEntry(GroupStep.PROMOTE, new MemberEndpoint(5), firstMembers(5), firstMembers(5)));

        for (int from = 0; from < log.size(); from += entriesPerOffer) {
            offer(log, from, Math.min(log.size(), from + entriesPerOffer));
        }

        assertEquals(START + 5, bench.inner().lastIndex());
        assertEquals(
                Set.copyOf(firstMembers(5)),
                Set.copyOf(bench.node.getEffectiveMembers().getVotingMembers()));
        assertEquals(START + 4, bench.inner().commitIndex(), "the last change may not be committed");
    }

    /// The damaged member would set its files aside for a member that cannot lead, and is about to stop.
    @Test
    void aMemberDoesNotTakeItsOwnRemoval() {
        List<RaftEndpoint> others = List.of(BenchNode.SECOND, BenchNode.THIRD);

        offer(List.of(new GroupChangeEntry(GroupStep.REMOVE, new MemberEndpoint(1), others, others)), 0, 1);

        assertEquals(START, bench.inner().lastIndex());
        assertTrue(bench.inner().isVoter());
    }

    private void offer(List<Operation> log, int from, int to) {
        List<LogRecord.Entry> entries = new ArrayList<>();
        for (int i = from; i < to; i++) {
            entries.add(new LogRecord.Entry(START + i + 1, 1, log.get(i).encoded()));
        }
        var _ = offers.takeOver(2, new LogPosition(1, START + log.size()), new LogPosition(1, START + from), entries);
    }

    private static List<RaftEndpoint> firstMembers(int count) {
        return LongStream.rangeClosed(1, count)
                .<RaftEndpoint>mapToObj(MemberEndpoint::new)
                .toList();
    }
}
