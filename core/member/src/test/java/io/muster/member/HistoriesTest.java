package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.cluster.Membership;
import io.muster.member.replica.StoredState;
import io.muster.member.v3.StoreBytes;
import io.muster.storage.Directories;
import io.muster.storage.MemberIdentity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Operator actions that give members with the same IDs different data.
@Tag("integration")
class HistoriesTest {
    @TempDir
    private Path root;

    private TestCluster cluster;
    private long first;

    @BeforeEach
    void start() {
        cluster = TestCluster.start(root, 3);
        write(1, "/a", "first");
        first = awaitHistory(1, 2, 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void memberRestoredAloneStops() throws IOException {
        StoreImage backup = backup();
        cluster.stop(3);
        write(1, "/a", "later");
        restore(3, backup);

        cluster.startMember(3);

        awaitStop(3);
        assertEquals("first", cluster.get(3, "/a", Consistency.LOCAL));
        assertEquals("later", cluster.get(1, "/a", Consistency.LINEARIZABLE));
    }

    @Test
    void memberRestoredAloneStopsAlthoughAnotherWasReplaced() throws IOException {
        assertEquals(MemberVerdict.DONE, cluster.change(1, new MemberChange.Remove(2)));
        cluster.stop(2);
        long successor = cluster.join(1);
        awaitHistory(1, 3, successor);
        StoreImage backup = backup();
        cluster.stop(3);
        write(1, "/a", "later");
        restore(3, backup, List.of(cluster.info(1), cluster.info(2), cluster.info(3)));

        cluster.startMember(3);

        awaitStop(3);
    }

    @Test
    void survivorOfSecondBootstrapStopsAndKeepsItsData() throws IOException {
        bootstrapWithoutFirstMember();

        cluster.startMember(1);
        awaitStop(1);
        cluster.stopAll();
        cluster.startAlone(1);

        cluster.awaitLeader();
        assertEquals("first", cluster.get(1, "/a", Consistency.LINEARIZABLE));
        assertEquals("", cluster.get(1, "/b", Consistency.LINEARIZABLE));
        assertNotEquals(first, awaitHistory(1));
        assertEquals(awaitHistory(1), awaitHistory(cluster.join(1)));
    }

    @Test
    void survivorWithoutIdStops() throws IOException {
        cluster.close();
        cluster = TestCluster.startAtFirstVersion(root.resolve("without-id"), 3, 10_000);
        write(1, "/a", "first");
        bootstrapWithoutFirstMember();
        forgetHistory(1);

        cluster.startMember(1);

        // It notices either the others' history ID or, if both logs begin in the same term, a different entry.
        eventually("the member to stop", () -> !cluster.halts().isEmpty());
        assertEquals(1, cluster.halts().size(), cluster.halts()::toString);
        assertTrue(cluster.halts().getFirst().contains("belongs to another history"), cluster.halts()::toString);
        assertFalse(cluster.reachable().contains(1L));
        cluster.forgetHalts();
        assertEquals("first", recovered(1, "/a"));
    }

    @Test
    void membersRestoredFromOneFileFormOneClusterEachTime() throws IOException {
        StoreImage backup = backup();
        cluster.stopAll();
        for (long id : cluster.ids()) {
            restore(id, backup);
        }
        cluster.startMember(1);
        cluster.startMember(2);
        write(1, "/a", "second");
        cluster.startMember(3);
        long second = awaitHistory(1, 2, 3);
        assertNotEquals(first, second);
        assertEquals("second", cluster.get(3, "/a", Consistency.LINEARIZABLE));

        cluster.stopAll();
        restore(1, backup);
        restore(2, backup);
        cluster.startMember(1);
        cluster.startMember(2);
        write(1, "/a", "third");
        cluster.startMember(3);

        awaitStop(3);
        assertNotEquals(second, awaitHistory(1, 2));
        assertEquals("second", recovered(3, "/a"));
    }

    /// The last write is on the leader and on the member that is restored again. The third member lacks it.
    @Test
    void memberRestoredAgainDoesNotVoteAwayAnAcknowledgedWrite() throws IOException {
        StoreImage backup = backup();
        cluster.stopAll();
        for (long id : cluster.ids()) {
            restore(id, backup);
        }
        cluster.ids().forEach(cluster::startMember);
        awaitHistory(1, 2, 3);
        eventually("all to count", () -> cluster.ids().stream().allMatch(cluster::counts));
        cluster.stop(3);
        write(1, "/a", "acknowledged");
        cluster.stopAll();
        restore(2, backup);

        cluster.startMember(2);
        cluster.startMember(3);
        eventually("the restored member not to count", () -> !await(counts(2)));
        cluster.startMember(1);

        cluster.awaitLeader();
        assertEquals("acknowledged", cluster.get(2, "/a", Consistency.LINEARIZABLE));
    }

    @Test
    void upgradedClusterGetsOneIdOnceAllMembersRun() throws IOException {
        cluster.close();
        cluster = TestCluster.startAtFirstVersion(root.resolve("upgraded"), 3, 10_000);
        write(1, "/a", "old");
        cluster.stopAll();
        for (long id : cluster.ids()) {
            forgetHistory(id);
        }
        cluster.ids().forEach(each -> cluster.limitVersion(each, ClusterRecord.LATEST_VERSION));
        cluster.startMember(1);
        cluster.startMember(2);
        write(1, "/a", "new");
        assertEquals(0, cluster.member(1).history());

        cluster.startMember(3);

        long id = awaitHistory(1, 2, 3);
        eventually("the ID in the state", () -> cluster.member(3).cluster().historyId() == id);
        assertEquals("new", cluster.get(3, "/a", Consistency.LINEARIZABLE));
    }

    private void bootstrapWithoutFirstMember() throws IOException {
        cluster.stopAll();
        for (long id : List.of(2L, 3L)) {
            Directories.delete(cluster.dataDir(id));
            cluster.startMember(id);
        }
        write(2, "/b", "second");
        awaitHistory(2, 3);
    }

    // A stopped member has applied only the entries that it knew to be committed. A forced start applies all.
    private String recovered(long id, String key) {
        cluster.stopAll();
        cluster.startAlone(id);
        cluster.awaitLeader();
        return cluster.get(id, key, Consistency.LINEARIZABLE);
    }

    // Earlier builds do not write this file.
    private void forgetHistory(long id) throws IOException {
        Files.delete(cluster.dataDir(id).resolve("member/history"));
    }

    private CompletableFuture<Boolean> counts(long id) {
        var engine = cluster.member(id).engine();
        return CompletableFuture.supplyAsync(engine::counts, engine::execute);
    }

    private void write(long id, String key, String value) {
        eventually("a write", () -> cluster.set(id, key, value) instanceof Event);
    }

    private long awaitHistory(long... ids) {
        eventually("one history", () -> {
            long id = cluster.member(ids[0]).history();
            return id != 0
                    && Arrays.stream(ids).allMatch(each -> cluster.member(each).history() == id);
        });
        return cluster.member(ids[0]).history();
    }

    private void awaitStop(long id) {
        eventually("a member to stop", () -> !cluster.halts().isEmpty());
        assertEquals(1, cluster.halts().size(), cluster.halts()::toString);
        String line = cluster.halts().getFirst();
        assertTrue(line.contains("belongs to another history") && line.contains("--join"), line);
        assertFalse(cluster.reachable().contains(id), line);
        eventually("another member to report it", () -> cluster.reachable().stream()
                .anyMatch(other ->
                        cluster.member(other).divergence().otherHistory().contains(id)));
        cluster.forgetHalts();
    }

    private StoreImage backup() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        await(cluster.member(1).state()).writeTo(bytes);
        return StoreBytes.read(new ByteArrayInputStream(bytes.toByteArray()), bytes.size())
                .image();
    }

    private void restore(long id, StoreImage backup) throws IOException {
        restore(id, backup, cluster.settings(id).membership().members());
    }

    private void restore(long id, StoreImage backup, List<MemberInfo> members) throws IOException {
        Directories.delete(cluster.dataDir(id));
        Membership membership = cluster.settings(id).membership();
        StoredState.found(
                cluster.dataDir(id), null, new MemberIdentity(membership.clusterId(), id, members), backup, null);
    }
}
