package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.member.replica.StoredState;
import io.muster.storage.DataDir;
import io.muster.storage.MemberIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Member 1 was recovered while members 2 and 3 were down, and all three return.
class SplitTest {
    private TestCluster cluster;

    @BeforeEach
    void recoverFirstMember(@TempDir Path root) throws IOException {
        cluster = TestCluster.start(root, 3);
        write(1, "before");
        cluster.stopAll();
        recover(1, Instant.now());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void unforcedSideStaysFencedUntilItIsRecovered() throws IOException {
        startUnforcedSide();
        cluster.startMember(1);
        awaitFence(2);
        awaitFence(3);
        write(1, "forced");

        cluster.stopAll();
        cluster.startMember(2);
        cluster.startMember(3);
        assertRefuses(2);
        assertRefuses(3);

        // The operator chooses the unforced side after all, on a machine whose clock is behind.
        cluster.stopAll();
        recover(2, Instant.now().minusSeconds(3600));
        cluster.startMember(2);
        assertEquals("unforced", cluster.get(2, "/a", Consistency.LINEARIZABLE));
        cluster.startMember(1);
        awaitFence(1);
        write(2, "chosen");
        assertEquals("forced", cluster.get(1, "/a", Consistency.LOCAL));

        // A flag that was left in its configuration does not turn the decision around.
        cluster.stop(1);
        cluster.startAlone(1);
        assertRefuses(1);
    }

    @Test
    void memberThatStopsAsRemovedFencesTheOthersLater() {
        cluster.startMember(1);
        write(1, "forced");
        cluster.startMember(2);
        await(cluster.member(2).gone());
        cluster.stopAll();

        cluster.startMember(3);
        assertFalse(isFenced(3));
        cluster.startMember(2);

        assertRefuses(2);
        awaitFence(3);
    }

    @Test
    void memberThatWasRemovedOnRequestFencesOnlyItself() {
        startUnforcedSide();
        assertEquals(MemberVerdict.DONE, cluster.change(2, new MemberChange.Remove(1)));

        cluster.startMember(1);

        awaitFence(1);
        write(2, "still");
        assertFalse(isFenced(2) || isFenced(3));
    }

    @Test
    void membersThatJoinedTheForcedSideFenceWithoutTheForcedMember() {
        cluster.startMember(1);
        write(1, "forced");
        for (long id : List.of(cluster.join(1), cluster.join(1))) {
            eventually(
                    "the precedence",
                    () -> cluster.member(id).parts().precedence.get().isForced());
        }
        cluster.stop(1);

        cluster.startMember(2);
        cluster.startMember(3);

        awaitFence(2);
        awaitFence(3);
        write(4, "regrown");
    }

    private void recover(long id, Instant now) throws IOException {
        MemberIdentity identity = DataDir.inspect(cluster.dataDir(id)).orElseThrow();
        StoredState.force(cluster.dataDir(id), null, identity, id, now);
    }

    private void startUnforcedSide() {
        cluster.startMember(2);
        cluster.startMember(3);
        write(2, "unforced");
    }

    private void write(long id, String value) {
        eventually("a write", () -> cluster.set(id, "/a", value) instanceof Event);
    }

    private boolean isFenced(long id) {
        return cluster.member(id).divergence().isFenced();
    }

    private void awaitFence(long id) {
        eventually("member " + id + " to be fenced", () -> isFenced(id));
        assertRefuses(id);
    }

    private void assertRefuses(long id) {
        ReplicatedKeyspace keyspace = cluster.member(id).parts().keyspace;
        for (CommandOutcome outcome : List.of(
                cluster.set(id, "/a", "refused"),
                await(keyspace.propose(new Command.Expire())),
                await(keyspace.propose(new Command.V3(new byte[0]), true)),
                await(keyspace.propose(new Command.V3(new byte[0]), false)))) {
            String cause = assertInstanceOf(Failure.class, outcome).cause();
            assertTrue(cause.contains("member is fenced"), cause);
        }
    }
}
