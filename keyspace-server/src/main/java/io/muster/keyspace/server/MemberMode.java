package io.muster.keyspace.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.Dialect;
import io.muster.api.Emulation;
import io.muster.common.cluster.Feature;
import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.Member;
import io.muster.member.peer.PeerPort;
import io.muster.storage.ModeFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's mode on one member. The member adopts what the log has, and proposes what the log lacks.
final class MemberMode implements Supplier<Emulation> {
    private static final Logger LOG = LoggerFactory.getLogger(MemberMode.class);
    private static final Duration TICK = Duration.ofMillis(50);
    private static final int TICKS_PER_RETRY = 40;
    // The other members may be able to propose their mode only now that this one has arrived.
    private static final int TICKS_FOR_PROPOSALS = 100;

    private final ServerConfig config;
    private final TlsFollower rules;
    // A migrated member keeps the behaviour of its etcd, which it derives at every start.
    private final boolean migrated;
    private Optional<JobStatus> saving = Optional.empty();
    private volatile boolean unsaved;
    private volatile boolean savedAsLate;
    private long failedTicks;
    private long lateTicks;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile ClusterMode own;
    private volatile ClusterMode logged = ClusterMode.UNSET;
    private volatile Emulation emulation;
    // Guarded by this.
    private Consumer<Dialect> meters = _ -> {};

    private MemberMode(ServerConfig config, ServerTlsSetup tls, boolean migrated, ClusterMode own) {
        this.config = config;
        this.migrated = migrated;
        this.own = own;
        this.emulation = ModeRules.apply(config, own);
        this.rules = new TlsFollower(tls, migrated ? tls.policy() : tls.policy().atLeast(own));
        LogFormat.follow(config, own);
        explain();
    }

    /// The mode of a member that has data.
    ///
    /// @param saved the result of [ModeRules#saved]
    static MemberMode resume(ServerConfig config, ServerTlsSetup tls, boolean migrated, ClusterMode saved) {
        return new MemberMode(config, tls, migrated, saved);
    }

    /// The mode of a member without data. It is saved before the member's identity, because only now is the member
    /// known to be new.
    static MemberMode begin(ServerConfig config, ServerTlsSetup tls, ClusterMode mode) throws StartFailure {
        try {
            ModeFile.write(config.dataDir(), mode);
        } catch (IOException e) {
            throw new StartFailure("cannot use data directory " + config.dataDir() + ": " + Reason.of(e), e);
        }
        return new MemberMode(config, tls, false, mode);
    }

    @Override
    public Emulation get() {
        return emulation;
    }

    /// What the peer port tells.
    PeerPort.Mode forPeers() {
        // etcd 0.4 had no such response.
        Dialect version = Dialect.nearest(emulation.version().number());
        return new PeerPort.Mode(logged.merge(own), version.serverVersion(), version.clusterVersion());
    }

    /// Adopts the mode that a starting member has applied, and keeps in step with its log from then on.
    synchronized void follow(Member member, MeterRegistry registry) {
        meters = new VersionMeters(registry)::show;
        meters.accept(emulation.version());
        saving = Optional.of(member.conditions().add(BackgroundJob.DATA_FILES));
        adopt(member.cluster().mode(), false, false);
        member.repeat(() -> tick(member), TICK);
    }

    private void tick(Member member) {
        ClusterRecord cluster = member.cluster();
        boolean retries = unsaved && ++failedTicks % TICKS_PER_RETRY == 0;
        // An initial member may first start when its cluster is years old.
        boolean late = member.missedBootstrap() && !own.equals(late(cluster.mode()));
        boolean yields = late && member.hasCaughtUp() && ++lateTicks > TICKS_FOR_PROPOSALS;
        boolean due = retries || yields || (late && !savedAsLate);
        if ((due || !cluster.mode().equals(logged)) && busy.compareAndSet(false, true)) {
            // The Raft engine's thread must not wait for the disk.
            Thread.startVirtualThread(() -> {
                try {
                    adopt(member.cluster().mode(), late, yields);
                } finally {
                    busy.set(false);
                }
            });
        } else if (!late && isNews(cluster) && member.status().leaderId() != 0 && busy.compareAndSet(false, true)) {
            var _ = member.propose(own).whenComplete((_, _) -> busy.set(false));
        }
    }

    // The default needs no entry, unless it must soften the flags of another initial member.
    private boolean isNews(ClusterRecord cluster) {
        ClusterMode mode = cluster.mode();
        return Feature.MODE.isIn(cluster.version())
                && !mode.merge(own).equals(mode)
                && !(mode.equals(ClusterMode.UNSET) && own.equals(ClusterMode.DEFAULT));
    }

    // Such a member has the rules of a dual cluster only if the log has them.
    private ClusterMode late(ClusterMode ofLog) {
        ClusterMode chosen = own.withoutDualRules();
        return chosen.equals(own) ? own : chosen.merge(ofLog);
    }

    private synchronized void adopt(ClusterMode ofLog, boolean late, boolean yields) {
        ClusterMode merged = (yields ? late(ofLog) : own).merge(ofLog);
        // After a restart, the member would no longer know that it was late, and propose its own rules.
        ClusterMode lasting = late ? late(ofLog).merge(ofLog) : merged;
        if (!migrated && !merged.equals(own)) {
            own = merged;
            LogFormat.follow(config, merged);
            rules.follow(merged);
            Emulation before = emulation;
            emulation = ModeRules.apply(config, merged);
            if (!emulation.equals(before)) {
                meters.accept(emulation.version());
                explain();
            }
            save(lasting);
        } else if (unsaved || ((late || savedAsLate) && !migrated)) {
            save(lasting);
        }
        savedAsLate = late;
        logged = ofLog;
    }

    // A full disk must not stop the member, and the log has the mode too.
    private void save(ClusterMode mode) {
        try {
            ModeFile.write(config.dataDir(), mode);
            unsaved = false;
            saving.ifPresent(JobStatus::succeeded);
        } catch (IOException e) {
            if (!unsaved) {
                LOG.warn("cannot save the cluster's mode; retrying: {}", Reason.of(e));
            }
            unsaved = true;
            saving.ifPresent(status -> status.failed(
                    "cannot save the cluster's mode in the data directory: " + Reason.of(e),
                    "free space on its disk, and check its permissions"));
        }
    }

    private void explain() {
        LOG.info("{}", ModeRules.describe(config, own));
        if (!migrated && config.clients().v2() && emulation.v2() == Emulation.V2Api.CLOSED) {
            LOG.warn(
                    "the v2 API and its console pages are off, because {} and had them off; set --enable-v2=true to"
                            + " serve them",
                    ModeRules.reason(own));
        }
    }
}
