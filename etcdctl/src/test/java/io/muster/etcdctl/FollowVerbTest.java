package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.TlsOptions;
import io.muster.embedded.FaultProxy;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowVerbTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @AutoClose
    private final FaultProxy member = FaultProxy.start();

    @TempDir
    private Path directory;

    @Test
    void aCopyIsComparedKeyByKey() {
        Store copy = store(set("/a", "1", 0), set("/d/b", "1", 9), set("/_h/c", "1", 0), set("/only", "1", 0));
        assertEquals("verified: 4 keys are the same at URL, at index 4", compared(copy, copy, Key.ROOT));
        assertEquals("verified: 2 keys are the same at URL, at index 4", compared(copy, copy, Key.of("/_h")));
        assertEquals("verified: 0 keys are the same at URL, at index 4", compared(copy, copy, Key.of("/none")));

        Store other = store(set("/a", "2", 0), set("/d/b", "1", 8), set("/a2", "1", 0), set("/_h", "1", 0));
        assertEquals(
                "NOT the same as at URL: 4 of 5 keys, /a (value), /d/b (expiration), /only (only in the copy),"
                        + " /a2 (not in the copy)",
                compared(copy, other, Key.ROOT));
        Store later = store(set("/x", "1", 0), set("/a", "1", 0), set("/d/b", "1", 9));
        assertTrue(compared(copy, later, Key.ROOT).contains("/a (created index)"));
    }

    @Test
    void anEndpointOfAnotherClusterIsRefused() throws CommandFailure {
        String missing = "{\"errorCode\":100,\"message\":\"Key not found\",\"cause\":\"/_no_such_key\",\"index\":7}";
        member.answer(
                "GET /v2/keys/_no_such_key", 404, missing, Map.of("X-Etcd-Cluster-Id", "abc", "X-Etcd-Index", "7"));
        OldServer server = server();
        server.checkCluster(0xabc);
        assertEquals(7, server.index());
        CommandFailure refusal = assertThrows(CommandFailure.class, () -> server.checkCluster(0xdef));
        assertEquals(
                "Error:  " + member.url() + " belongs to cluster abc, but the directory to cluster def",
                refusal.lines());
        member.answer("GET /v2/keys/_no_such_key", 404, "not found");
        assertEquals(
                "Error:  " + member.url()
                        + " has no v2 API, like etcd 3.4 without --enable-v2; omit --endpoints to follow the files alone",
                assertThrows(CommandFailure.class, () -> server.checkCluster(1)).lines());
    }

    @Test
    void aDirectoryIsNeeded() {
        assertEquals(
                new CommandLine(1, "", "Error:  name the directory of the old member: follow --data-dir ...\n"),
                CommandLine.run(Map.of(), "", List.of("follow")));
        assertEquals(
                new CommandLine(1, "", "Error:  " + directory + " has no data of etcd 2 or 3\n"),
                CommandLine.run(Map.of(), "", List.of("follow", "--data-dir", directory.toString())));
    }

    private OldServer server() {
        Duration patience = Duration.ofSeconds(20);
        return new OldServer(new Cluster(
                List.of(Endpoint.parse(member.url())),
                patience,
                new TlsOptions("", "", ""),
                patience,
                null,
                Cluster.Trace.NONE));
    }

    private static String compared(Store copy, Store told, Key key) {
        KeyDifferences differences = new KeyDifferences();
        Read read = new Read(key, true, false, Read.Consistency.LOCAL);
        differences.compare(key, copy.image().root(), told.get(read, NOW) instanceof Event found ? found.node() : null);
        return differences.summary("URL", told.index());
    }

    private static Store store(Command... commands) {
        Store store = new Store(10);
        store.apply(new Entry(NOW, List.of(commands)));
        return store;
    }

    private static Command set(String key, String value, int ttl) {
        return new Command.Set(Key.of(key), false, value, ttl == 0 ? null : Duration.ofSeconds(ttl), false);
    }
}
