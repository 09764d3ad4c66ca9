package io.muster.discovery.backend;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.os.Manual;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.discovery.registry.Token;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.cluster.MemberIds;
import io.muster.member.cluster.Membership;
import io.muster.member.health.CheckSettings;
import io.muster.member.peer.ListenFailure;
import io.muster.member.peer.PeerPort;
import io.muster.member.repair.RepairNeed;
import io.muster.member.repair.RepairWait;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.replica.ReconfigCheck;
import io.muster.storage.DamagedData;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An embedded keyspace: a Raft member in this process, alone or with those of other discovery servers.
/// Confirmed changes survive a power failure.
final class EmbeddedBackend implements Backend {
    // These ids are constant, so the data can move to another machine or address.
    private static final MemberInfo LONE =
            new MemberInfo(MemberIds.member(List.of(), "discovery"), "discovery", List.of(), List.of());

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedBackend.class);
    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Duration ELECTION = Duration.ofSeconds(1);

    // A tenth of these entries stays on the heap for members that lag behind, beside those since the last
    // snapshot.
    private static final int SNAPSHOT_COUNT = 10_000;

    // Each event holds a value and the one before it, which may be reports. Older events are found in the tree.
    private static final int WATCH_HISTORY = 200;

    // The member's own remedies are those of etcd.
    private static final String ADVICE = "A discovery server has no member commands and no --force-new-cluster; to"
            + " replace it or to recover its tokens, see \"Repair the embedded store\" in "
            + Manual.page("docs/machines/discovery.md");

    private static final Duration START_LIMIT = Duration.ofSeconds(15);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);

    private final String description;
    private final long clusterId;
    private final boolean standalone;
    private final Member member;
    private volatile boolean closed;

    private EmbeddedBackend(String description, long clusterId, boolean standalone, Member member) {
        this.description = description;
        this.clusterId = clusterId;
        this.standalone = standalone;
        this.member = member;
    }

    /// Opens or creates a keyspace of this server alone, and returns when it accepts writes.
    ///
    /// @param meters collects the figures of log and disk, under etcd's names
    /// @throws StartFailure when the directory cannot be used, or the member does not start
    static EmbeddedBackend standalone(Path dataDir, MeterRegistry meters) throws StartFailure, InterruptedException {
        long clusterId = MemberIds.cluster(List.of(LONE.id()));
        // Later versions only improve replication, and would prevent a rollback.
        Member member = start(
                dataDir,
                clusterId,
                LONE,
                List.of(LONE),
                PeerPort.of(List.of(), null),
                ClusterRecord.FIRST_VERSION,
                meters);
        EmbeddedBackend backend = new EmbeddedBackend("data directory \"" + dataDir + "\"", clusterId, true, member);
        try {
            backend.awaitLeadership(dataDir);
            backend.makeDirectory();
            return backend;
        } catch (StartFailure | InterruptedException e) {
            backend.close();
            throw e;
        }
    }

    /// Opens or creates this server's replica of a shared keyspace. The keyspace accepts writes as soon as a
    /// majority runs; this method does not wait for that.
    ///
    /// @throws StartFailure when the directory, an address or a file for TLS cannot be used
    static EmbeddedBackend replicated(BackendConfig.Replicated replicated, MeterRegistry meters)
            throws StartFailure, InterruptedException {
        Member member = start(
                replicated.dataDir(),
                replicated.cluster().clusterId(),
                replicated.self(),
                replicated.cluster().members(),
                ReplicationPort.of(replicated),
                replicated.maxClusterVersion(),
                meters);
        String description = "member " + replicated.self().name() + " of "
                + replicated.cluster().format() + " in \"" + replicated.dataDir() + "\"";
        EmbeddedBackend backend =
                new EmbeddedBackend(description, replicated.cluster().clusterId(), false, member);
        Thread.ofVirtual().name("registry founder").start(backend::makeDirectoryWhenItCan);
        return backend;
    }

    private static Member start(
            Path dataDir,
            long clusterId,
            MemberInfo self,
            List<MemberInfo> founders,
            PeerPort port,
            int maxClusterVersion,
            MeterRegistry meters)
            throws StartFailure, InterruptedException {
        try {
            return startOrRepair(
                    new MemberSettings(
                            new Membership(
                                    clusterId,
                                    self,
                                    founders,
                                    founders.stream().map(MemberInfo::id).toList()),
                            new DataSettings(dataDir, null, Retention.DEFAULT, 0),
                            new RaftSettings(
                                    HEARTBEAT,
                                    ELECTION,
                                    SNAPSHOT_COUNT,
                                    WATCH_HISTORY,
                                    ReconfigCheck.DEFAULT,
                                    maxClusterVersion,
                                    CheckSettings.DEFAULT),
                            port,
                            false,
                            InstantSource.system()),
                    Machine.advising(ADVICE),
                    meters);
        } catch (UnusableDataDir e) {
            throw new StartFailure(e.getMessage() + (founders.size() > 1 ? ". " + ADVICE : ""), e);
        } catch (ListenFailure e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    // Its state is in memory, so damage in its files matters only at a start.
    private static Member startOrRepair(MemberSettings settings, Machine machine, MeterRegistry meters)
            throws InterruptedException {
        try {
            return Member.start(settings, machine, meters);
        } catch (DamagedData e) {
            if (settings.membership().members().size() == 1) {
                throw e;
            }
            try (RepairWait wait = Member.awaitRepair(settings, machine, RepairNeed.of(e))) {
                wait.await(START_LIMIT);
            }
            return Member.start(settings, machine, meters);
        }
    }

    @Override
    public Keyspace keyspace() {
        return member.keyspace();
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public RaftStatus status() {
        return member.status();
    }

    @Override
    public boolean isShared() {
        return !standalone;
    }

    @Override
    public boolean runsMaintenance() {
        return member.status().role() == MemberRole.LEADER;
    }

    @Override
    public boolean mayBlock() {
        return !standalone;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public void close() {
        closed = true;
        member.close();
    }

    private void makeDirectoryWhenItCan() {
        while (!closed) {
            try {
                makeDirectory();
                return;
            } catch (StartFailure e) {
                LOG.info("waiting for the other servers: {}", e.getMessage());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    // Without this directory, the error for an unknown token would name the registry and not the token.
    private void makeDirectory() throws StartFailure, InterruptedException {
        Outcome outcome;
        try {
            outcome = member.keyspace()
                    .submit(new Command.Create(Token.REGISTRY, true, "", null))
                    .get(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new StartFailure("the keyspace of " + description + " accepts no writes: " + e, e);
        }
        if (outcome instanceof Failure failure && failure.code() != ErrorCode.KEY_EXISTS) {
            throw new StartFailure("the keyspace of " + description + " accepts no writes: " + failure.cause());
        }
    }

    private void awaitLeadership(Path dataDir) throws StartFailure, InterruptedException {
        for (Duration waited = Duration.ZERO;
                member.status().role() != MemberRole.LEADER;
                waited = waited.plus(LOOK_INTERVAL)) {
            if (waited.compareTo(START_LIMIT) > 0) {
                throw new StartFailure("the keyspace in " + dataDir + " did not come up within "
                        + START_LIMIT.toSeconds() + " s; see the log above");
            }
            Thread.sleep(LOOK_INTERVAL);
        }
    }
}
