package io.muster.keyspace.wire;

import static io.muster.keyspace.membership.MemberVerdict.DONE;
import static io.muster.keyspace.membership.MemberVerdict.LEARNER_NOT_READY;
import static io.muster.keyspace.membership.MemberVerdict.NOT_A_LEARNER;
import static io.muster.keyspace.membership.MemberVerdict.TOO_FEW_STARTED;
import static io.muster.keyspace.membership.MemberVerdict.TOO_MANY_LEARNERS;
import static io.muster.keyspace.membership.MemberVerdict.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Learners in the replicated state and its encodings, with `--strict-reconfig-check`.
class LearnerStateTest {
    private final Store store = new Store(10);

    @BeforeEach
    void startWithOneVoter() {
        apply(new Command.SetVersions(Map.of(1L, 3)));
        publish(1);
    }

    // etcd's issues 21736 and 15096
    @Test
    void onlyPromotionOfAStartedLearnerMakesAVoter() {
        assertEquals(DONE, addLearner(2, 1));
        assertEquals(LEARNER_NOT_READY, change(new MemberChange.Promote(2)));
        assertEquals(DONE, change(new MemberChange.Move(2, List.of("http://moved:2380"))));
        publish(2);
        assertEquals(List.of(2L), store.members().learners());

        assertEquals(DONE, change(new MemberChange.Promote(2)));

        assertEquals(List.of(), store.members().learners());
        assertEquals(NOT_A_LEARNER, change(new MemberChange.Promote(2)));
        assertEquals(UNKNOWN, change(new MemberChange.Promote(3)));
    }

    @Test
    void learnersAreLimitedByTheProposerAndByTheEngine() {
        assertEquals(TOO_MANY_LEARNERS, addLearner(2, 0));
        assertEquals(DONE, addLearner(2, 1));
        assertEquals(TOO_MANY_LEARNERS, addLearner(3, 1));
        assertEquals(DONE, addLearner(3, 9));
        assertEquals(TOO_MANY_LEARNERS, addLearner(4, 9));
        assertEquals(TOO_MANY_LEARNERS, change(new MemberChange.Add(member(4, ""))));
    }

    @Test
    void learnersCountInNoQuorumCheck() {
        assertEquals(DONE, addLearner(2, 1));
        publish(2);
        assertEquals(DONE, change(new MemberChange.Add(member(3, ""))));

        assertEquals(TOO_FEW_STARTED, change(new MemberChange.Add(member(4, ""))));
        assertEquals(DONE, change(new MemberChange.Remove(2)));
    }

    @Test
    void lastVoterCannotLeaveLearnersAlone() {
        addLearner(2, 1);
        publish(2);

        var outcome =
                (MembershipOutcome) apply(new Command.ChangeMembers(new MemberChange.Remove(1), List.of(), false));

        assertEquals(TOO_FEW_STARTED, outcome.verdict());
    }

    @Test
    void snapshotHasFormatFiveOnlyWhileThereAreLearners() {
        addLearner(-2, 1);
        publish(-2);

        assertEquals(5, snapshot()[0]);
        Store restored = new Store(10);
        restored.restore(SnapshotCodec.decode(snapshot()));
        assertEquals(store.members(), restored.members());

        change(new MemberChange.Promote(-2));
        assertEquals(4, snapshot()[0]);
    }

    @Test
    void digestCoversTheLearnerFlag() {
        Store other = new Store(10);
        other.restore(store.image());
        other.apply(new Entry(
                Instant.EPOCH,
                List.of(new Command.ChangeMembers(new MemberChange.Add(member(2, "")), List.of(), false))));

        addLearner(2, 1);

        assertEquals(other.index(), store.index());
        assertNotEquals(new StoreDigest(other).compute(), new StoreDigest(store).compute());
    }

    private MemberVerdict addLearner(long id, int limit) {
        return change(new MemberChange.AddLearner(member(id, ""), limit));
    }

    private void publish(long id) {
        apply(new Command.PublishMember(member(id, "m" + id)));
    }

    private static MemberInfo member(long id, String name) {
        return new MemberInfo(id, name, List.of("http://m" + id + ":2380"), List.of());
    }

    private MemberVerdict change(MemberChange change) {
        return ((MembershipOutcome) apply(new Command.ChangeMembers(change, List.of(), true))).verdict();
    }

    private CommandOutcome apply(Command command) {
        return store.apply(
                        new Entry(Instant.EPOCH, EntryCodec.decodeBatch(EntryCodec.encodeBatch(List.of(command)), 0)))
                .getFirst();
    }

    private byte[] snapshot() {
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.encode(store.image(), bytes::write);
        return bytes.toByteArray();
    }
}
