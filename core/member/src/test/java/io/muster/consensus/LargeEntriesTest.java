package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.member.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that may keep 10 kB of its log on the heap, and is given entries of 1 kB: far fewer than the engine
/// counts.
class LargeEntriesTest {
    private static final ScriptedLeader LEADER = new ScriptedLeader(SECOND, 1);
    private static final EngineSettings SMALL = new EngineSettings(
            Duration.ofHours(1), Duration.ofHours(10), 10_000, new EngineSizes(1 << 30, 10_000, 1 << 20));

    @TempDir
    private Path root;

    @Test
    void largeEntriesLeaveTheHeapThoughTheyAreFew() throws Exception {
        try (ScriptedMember member = ScriptedMember.start(root, SMALL)) {
            append(member, 1, 30);
            TestCluster.eventually(
                    "a snapshot of late", () -> snapshots(member).stream().anyMatch(index -> index >= 20));
        }
    }

    /// The acknowledgement was lost, and what the leader goes on from has left the log.
    @Test
    void aRequestFromBeforeTheLogIsAcknowledged() throws Exception {
        try (ScriptedMember member = ScriptedMember.start(root, SMALL)) {
            append(member, 1, 30);
            member.receive(TransferMessages.probe(SECOND, 1, 2, 1)
                    .setLogEntries(List.of(entries(3, 31)))
                    .setFlowControlSequenceNumber(1)
                    .build());
            acknowledged(member, 30);
            append(member, 31, 31);
            member.receive(LEADER.append(2, 1, 31, entries(3, 5)));
            acknowledged(member, 5);
            append(member, 32, 32);
            assertEquals(List.of(), member.halts());
        }
    }

    private static void append(ScriptedMember member, long first, long last) throws Exception {
        for (long index = first; index <= last; index++) {
            member.receive(LEADER.append(index - 1, index == 1 ? 0 : 1, index, entries(index, index)));
            acknowledged(member, index);
        }
    }

    private static void acknowledged(ScriptedMember member, long index) throws InterruptedException {
        var _ = member.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == index);
    }

    private static LogEntry[] entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> MODELS.createLogEntryBuilder()
                        .setIndex(index)
                        .setTerm(1)
                        .setOperation(write(index))
                        .build())
                .toArray(LogEntry[]::new);
    }

    private static Operation write(long number) {
        List<Command> commands = List.of(new Command.Set(Key.of("/a"), false, "x".repeat(1_000), null, false));
        return Operation.Batch.of(2, number, commands);
    }

    private static List<Long> snapshots(ScriptedMember member) {
        try {
            return member.snapshots();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
