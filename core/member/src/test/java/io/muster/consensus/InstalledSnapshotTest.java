package io.muster.consensus;

import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static io.muster.consensus.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.muster.consensus.ScriptedLeader.State;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.member.TestCluster;
import io.muster.storage.FaultyDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower gets a snapshot of ten entries, in parts.
class InstalledSnapshotTest {
    private static final long INDEX = 10;
    private static final ScriptedLeader FIRST_LEADER = new ScriptedLeader(SECOND, 1);
    private static final ScriptedLeader NEXT_LEADER = new ScriptedLeader(THIRD, 2);

    @TempDir
    private Path root;

    @Test
    void thePartsOfTwoLeadersAreNotMixed() throws Exception {
        goesOnWith(NEXT_LEADER, State.of(INDEX, "present", 3));
    }

    /// They may keep histories of different length, or be of two releases.
    @Test
    void thePartsOfTwoLeadersThatCutAlikeAreNotMixed() throws Exception {
        goesOnWith(NEXT_LEADER, State.of(INDEX, "present", 2));
    }

    @Test
    void thePartsOfALeaderThatWasRestartedAreNotMixed() throws Exception {
        goesOnWith(new ScriptedLeader(SECOND, 3), State.of(INDEX, "present", 2));
    }

    /// Members take snapshots at different indices, and the next leader may have none as new.
    @Test
    void anOlderSnapshotOfTheNextLeaderWillDo() throws Exception {
        goesOnWith(NEXT_LEADER, State.of(INDEX - 1, "present", 2));
    }

    private void goesOnWith(ScriptedLeader next, State state) throws Exception {
        try (ScriptedMember follower = ScriptedMember.start(root, INDEX)) {
            follower.receive(FIRST_LEADER.part(State.of(INDEX, "a former and longer value", 2), 0));
            follower.awaitSent(InstallSnapshotResponse.class, _ -> true);
            next.install(state, follower);
            assertHas("present", follower);
        }
    }

    @Test
    void whatComesLateFromAFormerLeaderIsLeftOut() throws Exception {
        State former = State.of(INDEX, "a former and longer value", 2);
        State cutOtherwise = State.of(INDEX, "a former and longer value", 3);
        State state = State.of(INDEX, "present", 2);
        try (ScriptedMember follower = ScriptedMember.start(root, INDEX)) {
            follower.receive(NEXT_LEADER.part(state, 0));
            follower.awaitSent(InstallSnapshotResponse.class, _ -> true);
            follower.receive(FIRST_LEADER.part(former, 1));
            follower.receive(FIRST_LEADER.part(cutOtherwise, 1));
            // it has heard of the next term, and still answers what it was asked before
            follower.receive(new ScriptedLeader(SECOND, NEXT_LEADER.term()).part(former, 1, false));
            follower.receive(NEXT_LEADER.part(state, 1));
            follower.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getLastLogIndex() == INDEX);
            assertHas("present", follower);
        }
    }

    /// The rest came as entries, and the follower took a snapshot of its own at the same index.
    @Test
    void aSnapshotThatWasNeverCompletedIsNoObstacle() throws Exception {
        LogEntry[] entries = LongStream.rangeClosed(1, INDEX)
                .mapToObj(index -> entry(index, 1))
                .toArray(LogEntry[]::new);
        try (ScriptedMember follower = ScriptedMember.start(root, ScriptedMember.quiet((int) INDEX))) {
            follower.receive(FIRST_LEADER.part(State.of(INDEX, "never completed", 2), 0));
            follower.awaitSent(InstallSnapshotResponse.class, _ -> true);
            follower.receive(FIRST_LEADER.append(0, 0, INDEX, entries));
            follower.awaitSent(AppendEntriesSuccessResponse.class, _ -> true);
            TestCluster.eventually("its own snapshot", () -> hasSaved(follower));
            FIRST_LEADER.install(State.of(INDEX + 5, "present", 2), follower);
            assertHas("present", follower);
        }
    }

    @Test
    void theSpaceOfASnapshotThatWasNeverCompletedIsGivenBack() throws Exception {
        EngineSettings attentive =
                new EngineSettings(Duration.ofMillis(10), Duration.ofHours(1), 10_000, EngineSizes.ofProcess());
        try (ScriptedMember follower = ScriptedMember.start(root, attentive)) {
            follower.receive(FIRST_LEADER.part(State.of(2, "never completed", 2), 0));
            follower.awaitSent(InstallSnapshotResponse.class, _ -> true);
            assertEquals(1, files());
            follower.receive(FIRST_LEADER.append(0, 0, 2, entry(1, 1), entry(2, 1)));
            TestCluster.eventually("its end", () -> files() == 0);
        }
    }

    @Test
    void whileASnapshotIsSavedTheEngineRespondsButTakesNoEntries() throws Exception {
        FaultyDisk.Faults faults = new FaultyDisk.Faults();
        faults.snapshotsHung = new CountDownLatch(1);
        try (ScriptedMember follower = ScriptedMember.start(root, ScriptedMember.quiet(100), new FaultyDisk(faults))) {
            try {
                follower.receive(FIRST_LEADER.part(State.of(INDEX, "present", 1), 0));
                follower.receive(NEXT_LEADER.append(0, 0, 1, entry(1, 1)));
                AppendEntriesSuccessResponse response = follower.awaitSent(
                        AppendEntriesSuccessResponse.class, sent -> sent.getTerm() == NEXT_LEADER.term());
                assertEquals(0, response.getLastLogIndex());
            } finally {
                faults.snapshotsHung.countDown();
            }
            TestCluster.eventually(
                    "the snapshot", () -> follower.engine().status().index() == INDEX);
            assertHas("present", follower);
        }
    }

    private long files() {
        try (Stream<Path> files = Files.list(root.resolve("member/snap"))) {
            return files.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aReadThatWaitsForAnIndexIsAnsweredByTheSnapshotThatBringsIt() throws Exception {
        State state = State.of(INDEX, "present", 2);
        try (ScriptedMember follower = ScriptedMember.start(root, INDEX)) {
            CompletableFuture<Outcome> read = read(follower, Read.Consistency.LINEARIZABLE);
            follower.receive(FIRST_LEADER.part(state, 0));
            follower.awaitQuestion();
            follower.awaitSent(InstallSnapshotResponse.class, _ -> true);
            assertFalse(read.isDone());
            follower.receive(FIRST_LEADER.part(state, 1));
            Event answer = assertInstanceOf(Event.class, read.get(10, TimeUnit.SECONDS));
            assertEquals("present", answer.node().value());
        }
    }

    private static boolean hasSaved(ScriptedMember follower) {
        try {
            return follower.snapshots().contains(INDEX);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertHas(String value, ScriptedMember follower) {
        assertEquals(List.of(), follower.halts());
        Event answer = assertInstanceOf(
                Event.class, read(follower, Read.Consistency.LOCAL).join());
        assertEquals(value, answer.node().value());
    }

    private static CompletableFuture<Outcome> read(ScriptedMember follower, Read.Consistency consistency) {
        return follower.keyspace().get(new Read(Key.of("/a"), false, false, consistency));
    }
}
