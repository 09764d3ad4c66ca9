package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Read;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.store.LocalKeyspace;
import io.muster.member.replica.ClientKeyspace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests that a starting member has authorized before it learned that authentication is enabled.
@Tag("integration")
class CatchUpAccessTest {
    private static final Key SECRET = Key.of("/secret");

    @TempDir
    private Path root;

    @Test
    void restartedMemberFailsEarlyRequests() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            eventually("a write", () -> cluster.set(3, "/a", "1") instanceof Event);
            cluster.stop(3);
            enableAuthentication(cluster);
            eventually("a write", () -> cluster.set(1, SECRET.path(), "value") instanceof Event);

            assertEarlyRequestsFail(cluster, 3);
        }
    }

    @Test
    void newMemberFailsEarlyRequests() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            eventually("a write", () -> cluster.set(1, SECRET.path(), "value") instanceof Event);
            enableAuthentication(cluster);

            assertEarlyRequestsFail(cluster, cluster.add(1));
        }
    }

    @Test
    void watchOnCurrentMemberSurvivesLaterPermissionChanges() {
        LocalKeyspace local = new LocalKeyspace(new ManualClock());
        CompletableFuture<Boolean> sawEvent = watchSecret(new ClientKeyspace(local, local::access, () -> false));

        local.apply(new Command.ChangeAccess(new AccessChange.PutUser("root", "hash", null)));
        local.apply(new Command.ChangeAccess(new AccessChange.Enable()));
        local.apply(new Command.Create(SECRET, false, "value", null));

        assertTrue(local.access().enabled());
        assertTrue(await(sawEvent));
    }

    private static void enableAuthentication(TestCluster cluster) {
        eventually("authentication", () -> {
            await(cluster.member(1).change(new AccessChange.PutUser("root", "hash", null)));
            await(cluster.member(1).change(new AccessChange.Enable()));
            return cluster.member(1).access().enabled();
        });
    }

    private static CompletableFuture<Boolean> watchSecret(Keyspace keyspace) {
        CompletableFuture<Boolean> watchSawEvent = new CompletableFuture<>();
        var _ = keyspace.watch(new WatchRequest(SECRET, false, true, 0), new Watch.Listener() {
            @Override
            public void onEvent(Event event) {
                watchSawEvent.complete(true);
            }

            @Override
            public void onClosed(String reason) {
                watchSawEvent.complete(false);
            }
        });
        return watchSawEvent;
    }

    private static void assertEarlyRequestsFail(TestCluster cluster, long id) {
        cluster.isolate(id);
        cluster.startAsIs(id);
        Keyspace keyspace = cluster.keyspace(id);
        CompletableFuture<Boolean> watchSawEvent = watchSecret(keyspace);
        List<CompletableFuture<?>> early = List.of(
                keyspace.get(new Read(SECRET, false, false, Consistency.LINEARIZABLE)),
                keyspace.submit(new Command.Delete(SECRET, false, false)),
                cluster.member(id).change(new AccessChange.Disable()),
                cluster.member(id).change(new MemberChange.Remove(1)));

        cluster.rejoin(id);

        early.forEach(request -> assertInstanceOf(Failure.class, await(request)));
        eventually("a retry", () -> cluster.get(id, SECRET.path(), Consistency.LINEARIZABLE)
                .equals("value"));
        assertTrue(cluster.member(id).access().enabled());
        eventually("a write", () -> cluster.set(1, SECRET.path(), "other") instanceof Event);
        assertEquals(false, await(watchSawEvent));
    }
}
