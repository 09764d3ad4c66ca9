package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.Member;
import io.muster.storage.RemovalMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/// Keeps a removed member from serving its outdated data, and from being started again.
final class OwnRemoval {
    /// The packaged units do not restart after it.
    static final int EXIT_STATUS = 75;

    /// In etcd's words, which users search for.
    static final String SENTENCE = "the member has been permanently removed from the cluster";

    // A peer that hangs must not keep a member without a quorum from serving local reads.
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(5);

    private OwnRemoval() {}

    /// Fails if the member has recorded its removal, unless its data is to become a new cluster.
    static void refuseStart(ServerConfig config) throws StartFailure {
        if (!config.forceNewCluster() && RemovalMark.isSet(config.dataDir())) {
            throw refusal(config.dataDir());
        }
    }

    static StartFailure refusal(Path dataDir) {
        return new StartFailure(EXIT_STATUS, List.of(SENTENCE + "; " + remedy(dataDir)));
    }

    static String remedy(Path dataDir) {
        return "its data stays in " + dataDir
                + ". To rejoin, run node-agent join, or start it with --join and an empty data directory";
    }

    /// Whether a member that has just started was removed, perhaps while it was down. Waits for its peers to say so.
    static boolean precededStart(Member member) {
        if (member.status().index() == 0) {
            // It has no keys to serve.
            return false;
        }
        long start = System.nanoTime();
        while (!member.hasMetPeers()
                && !member.isRemoved()
                && System.nanoTime() - start < PEER_TIMEOUT.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return member.isRemoved();
    }

    /// A failure is only logged, because the peers tell the member again at its next start.
    static void record(Path dataDir) {
        try {
            if (!RemovalMark.isSet(dataDir)) {
                RemovalMark.save(dataDir);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(KeyspaceServer.class)
                    .warn("cannot record the removal in {}: {}", dataDir, Reason.of(e));
        }
    }

    /// Call once a forced start has made the member's data a new cluster.
    static void forget(Path dataDir) throws StartFailure {
        try {
            RemovalMark.clear(dataDir);
        } catch (IOException e) {
            throw new StartFailure("cannot delete " + Reason.of(RemovalMark.file(dataDir), e), e);
        }
    }
}
