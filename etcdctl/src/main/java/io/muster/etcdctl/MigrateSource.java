package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.etcdctl.migrate.V2Keys;
import io.muster.etcdctl.migrate.V2Keys.Expiry;
import io.muster.etcdctl.migrate.V2Source;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// The v2 keys for `migrate`. They come from a snapshot, because no listing has hidden keys or exact bytes.
///
/// @param skipHidden whether to use a listing instead, which needs neither the root role nor a Muster member
record MigrateSource(Cluster cluster, boolean skipHidden) implements V2Source {
    private static final int CLOCK_PROBES = 3;

    @Override
    public V2Keys read(Key prefix) throws CommandFailure {
        return skipHidden ? fromListing(prefix) : fromSnapshot(prefix);
    }

    // A node's expiration and TTL give the member's time to the second.
    @Override
    public InstantSource clock(V2Keys keys) {
        for (Expiry expiry : keys.expiries().stream().limit(CLOCK_PROBES).toList()) {
            try {
                Node node = node(get(expiry.owner(), false));
                if (node.expiration() != null) {
                    long ahead = Duration.between(
                                    Instant.now(), node.expiration().minusSeconds(node.ttlSeconds()))
                            .toMillis();
                    return InstantSource.offset(
                            InstantSource.system(), Duration.ofMillis(Math.clamp(0L, ahead, ahead + 1000)));
                }
            } catch (CommandFailure e) {
                // The node is gone; another may remain.
            }
        }
        return InstantSource.system();
    }

    private V2Keys fromSnapshot(Key prefix) throws CommandFailure {
        try {
            StoreImage image = SnapshotCommands.fetch(cluster).image();
            return V2Keys.of(image.index(), image.root(), prefix);
        } catch (CommandFailure e) {
            if (e.lines().contains("cluster is unavailable")) {
                throw e;
            }
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    e.lines().strip() + "\nmigrate reads a v2 snapshot, which needs a Muster member and, with"
                            + " authentication, the root role (--user or --v2-user). --skip-hidden needs neither.");
        } catch (OutOfMemoryError e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "Error: the v2 keyspace does not fit in the heap; raise it with MUSTER_JAVA_OPTS=-Xmx<size>, or"
                            + " read only the prefix with --skip-hidden");
        }
    }

    private V2Keys fromListing(Key prefix) throws CommandFailure {
        HttpResponse response = get(prefix, true);
        Reply reply = KeysResponse.read(response);
        if (KeysResponse.isRefusal(reply, ErrorCode.KEY_NOT_FOUND)) {
            return V2Keys.none(response.index());
        }
        Node listing = KeysResponse.of(reply, response).event().node();
        if (Exporter.hasReplacedByte(response.body())) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "Error: a key or value under " + prefix + " is not UTF-8, and a listing changes such bytes;"
                            + " omit --skip-hidden");
        }
        return V2Keys.of(response.index(), listing, expiryOfDirectory(prefix.parent()));
    }

    private @Nullable Expiry expiryOfDirectory(Key directory) throws CommandFailure {
        if (directory.isRoot()) {
            return null;
        }
        Expiry inherited = expiryOfDirectory(directory.parent());
        try {
            return Expiry.first(
                    inherited, directory, node(get(directory, false)).expiration());
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    e.lines().strip() + "\nmigrate must read " + directory
                            + ", whose TTL applies to the keys below it.");
        }
    }

    private static Node node(HttpResponse response) throws CommandFailure {
        return KeysResponse.of(KeysResponse.read(response), response).event().node();
    }

    private HttpResponse get(Key key, boolean recursive) throws CommandFailure {
        try {
            return cluster.ask(
                    HttpRequest.of(V2Request.of(new Read(key, recursive, false, Read.Consistency.LINEARIZABLE))));
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.BAD_ARGUMENTS);
        }
    }
}
