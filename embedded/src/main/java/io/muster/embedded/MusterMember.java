package io.muster.embedded;

import io.muster.consensus.MemberRole;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.MemberStores;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/// One member of a [MusterCluster]. Its name, URL and data stay the same across restarts. It is thread-safe.
public final class MusterMember {
    private final ServerConfig config;
    private volatile MemberRun run;
    private volatile boolean isolated;
    private volatile boolean faultReported;
    private boolean closed;

    MusterMember(ServerConfig config) {
        this.config = config;
        this.run = new MemberRun(config, () -> !isolated);
    }

    /// {@return the name in the member list: `m1`, `m2` and so on}
    public String name() {
        return config.name();
    }

    /// {@return the URL of the v2 API, the v3 API and the console; only gRPC with `--listen-client-http-urls`}
    public URI clientUrl() {
        return URI.create(config.clientUrls().getFirst());
    }

    /// {@return the data directory, in the same format as that of the `etcd` program}
    public Path dataDirectory() {
        return config.dataDir();
    }

    /// {@return false if it was stopped, was removed from the cluster or had a fatal fault}
    public boolean isRunning() {
        return run.isRunning();
    }

    /// Stops the member and closes its ports, unless it is stopped already. A leader first transfers its leadership;
    /// call [#isolate()] before to force an election instead.
    ///
    /// @throws MusterException if it had a [fault][#fault()] that was not reported yet
    public synchronized void stop() {
        run.stop();
        reportFault();
    }

    /// Starts the member from its data, after stopping it if it runs. This returns when it accepts connections, because
    /// there may be no quorum yet; see [MusterCluster#awaitReady()]. An isolated member stays isolated.
    ///
    /// @throws MusterException if it cannot start, or had a [fault][#fault()] that was not reported yet
    /// @throws IllegalStateException if the cluster is closed
    public synchronized void restart() {
        if (closed) {
            throw new IllegalStateException("the cluster of " + name() + " is closed; start a new one");
        }
        stop();
        if (run.wasRemoved()) {
            throw new MusterException(name() + " was removed from the cluster; use the other members");
        }
        lineage().requireStillStored();
        run = new MemberRun(config, () -> !isolated);
        faultReported = false;
    }

    /// Drops all Raft messages from and to this member, like a network partition. Clients still reach it, but their
    /// writes and linearizable reads fail. It still learns of its removal. In a cluster of one member, this has no
    /// effect.
    public void isolate() {
        isolated = true;
    }

    /// Ends an [isolation][#isolate()]. The member catches up in the background.
    public void reconnect() {
        isolated = false;
    }

    /// Returns the fatal fault, such as a failed fsync, that has stopped this member since its last start. It then
    /// counts as reported. Otherwise, the next call that waits for the cluster or stops this member throws it.
    ///
    /// @return empty if there was none
    public Optional<MusterException> fault() {
        Optional<MusterException> fault = run.fault();
        if (fault.isPresent()) {
            faultReported = true;
        }
        return fault;
    }

    /// {@return the name, the client URL and the state}
    @Override
    public String toString() {
        return name() + " at " + clientUrl() + (isRunning() ? "" : " (stopped)") + (isolated ? " (isolated)" : "");
    }

    void reportFault() {
        if (!faultReported) {
            fault().ifPresent(fault -> {
                throw fault;
            });
        }
    }

    /// Whether it runs and may reach the other members, if there are any.
    boolean isAvailable() {
        return isRunning() && (!isolated || view().voters().size() == 1);
    }

    boolean claimsLeadership() {
        return isAvailable() && view().status().role() == MemberRole.LEADER;
    }

    boolean hasQuorum() {
        return run.hasQuorum();
    }

    boolean isCaughtUp() {
        return run.isCaughtUp();
    }

    MemberStores view() {
        return run.view();
    }

    Lineage lineage() {
        return new Lineage(dataDirectory(), view().clusterId(), view().history());
    }

    boolean lists(MusterMember other) {
        return view().members().stream().anyMatch(listed -> listed.clientUrls().containsAll(other.config.clientUrls()));
    }

    synchronized void close() {
        closed = true;
        stop();
    }
}
