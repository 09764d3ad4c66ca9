package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.VoteRequest;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.storage.DataDir;
import io.muster.storage.FileDisk;
import io.muster.storage.LogRecord;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member of three starts on data that was made for it. The third may have more.
class FirstElectionTest {
    private final BenchNode bench = BenchNode.restored(1, 10, 1, List.of());
    private long nanos;

    @TempDir
    private Path root;

    @Test
    void aMajorityIsNotEnoughAtFirst() throws IOException {
        FirstElection election = new FirstElection(bench.inner(), recovered(false), () -> nanos);
        grant(election, SECOND);
        assertEquals(0, elections());
        grant(election, THIRD);
        assertEquals(2, elections());
    }

    @Test
    void aMemberThatDoesNotAnswerIsNotWaitedForForever() throws IOException {
        FirstElection election = new FirstElection(bench.inner(), recovered(false), () -> nanos);
        nanos = FirstElection.PATIENCE_NANOS + 1;
        grant(election, SECOND);
        assertEquals(2, elections());
    }

    @Test
    void aMemberThatHasRunNeedsAMajority() throws IOException {
        FirstElection election = new FirstElection(bench.inner(), recovered(true), () -> nanos);
        grant(election, SECOND);
        assertEquals(2, elections());
    }

    private void grant(FirstElection election, RaftEndpoint voter) {
        bench.tasks.withoutQueueing(() -> election.hear(
                MODELS.createPreVoteResponseBuilder()
                        .setGroupId(MessageKind.GROUP)
                        .setSender(voter)
                        .setTerm(2)
                        .setGranted(true)
                        .build(),
                bench.node::handle));
        bench.tasks.runAll();
    }

    private long elections() {
        return bench.sent.stream().filter(VoteRequest.class::isInstance).count();
    }

    private Storage.Recovered recovered(boolean hasRun) throws IOException {
        MemberIdentity identity = new MemberIdentity(
                0xC1, 1, List.of(new MemberInfo(1, "m1", List.of("http://m1:2380"), List.of())), List.of(1L));
        try (Storage storage = open(identity)) {
            storage.save(new SnapshotMeta(10, 1, new SnapshotMeta.Group(0, List.of(1L), List.of(1L))), out -> {});
            storage.log().append(new LogRecord.Replaced(10, 1));
            if (hasRun) {
                storage.log().append(new LogRecord.Committed(10));
            }
            storage.log().flush();
        }
        try (Storage storage = open(identity)) {
            return storage.recovered();
        }
    }

    private Storage open(MemberIdentity identity) {
        return Storage.open(
                DataDir.open(root, null, identity), new FileDisk(), SegmentSizes.DEFAULT, Retention.DEFAULT);
    }
}
