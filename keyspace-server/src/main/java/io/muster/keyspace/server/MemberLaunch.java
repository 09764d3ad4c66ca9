package io.muster.keyspace.server;

import io.muster.api.Emulation;
import io.muster.api.v2.V3Roots;
import io.muster.host.process.OffsetClock;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.v04.MachineChanges;
import io.muster.keyspace.server.v04.MachinePeerApi;
import io.muster.member.Member;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.ListenFailure;
import io.muster.member.peer.PeerPort;
import io.muster.member.repair.RepairNeed;
import io.muster.member.repair.RepairWait;
import io.muster.member.replica.ApplyObserver;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.member.replica.WrittenState;
import io.muster.storage.DamagedData;
import io.muster.storage.UnusableDataDir;
import io.muster.traffic.audit.Audit;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts a member whose identity is known, after a repair if its data is damaged.
///
/// @param written what this process has written into the data directory, if anything
/// @param joined whether a running cluster has added the member during this start, or it succeeds a lost one
/// @param forced whether to start a new cluster from the member's data
/// @param repairLimit how long to wait for the other members to grant a repair
record MemberLaunch(
        ServerConfig config,
        Membership membership,
        ServerTlsSetup tls,
        MetricsUrls metrics,
        MemberMode mode,
        @Nullable WrittenState written,
        boolean joined,
        boolean forced,
        Machine machine,
        Duration repairLimit) {
    /// A member keeps asking, because only the operator could do anything else.
    static final Duration UNLIMITED = ChronoUnit.MILLENNIA.getDuration();

    MemberLaunch(
            ServerConfig config,
            Membership membership,
            ServerTlsSetup tls,
            MetricsUrls metrics,
            MemberMode mode,
            @Nullable WrittenState written,
            boolean joined,
            Machine machine,
            Duration repairLimit) {
        this(config, membership, tls, metrics, mode, written, joined, config.forceNewCluster(), machine, repairLimit);
    }

    /// Starts the member.
    ///
    /// @param sockets closed together with the member, or before a repair
    ServingMember start(ClientSockets sockets) throws StartFailure, InterruptedException {
        try {
            return ServingMember.start(this, sockets);
        } catch (DamagedData e) {
            if (forced && membership.members().size() > 1) {
                throw new StartFailure(
                        e.finding() + "; force another member, or run etcdctl recover --salvage on this one", e);
            }
            // Clients turn to other members at once if the connection is refused.
            sockets.close();
            return repairAndStart(RepairNeed.of(e), repairLimit);
        } catch (UnusableDataDir | ListenFailure e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    /// Repairs a member that is not running, and starts it.
    ServingMember repairAndStart(RepairNeed need, Duration limit) throws StartFailure, InterruptedException {
        MemberLaunch next =
                new MemberLaunch(config, membership, tls, metrics, mode, null, false, false, machine, limit);
        metrics.waitFor("the member waits for its repair");
        try (RepairWait wait = Member.awaitRepair(next.settings(() -> V3Roots.UNKNOWN, Audit.OFF), machine, need)) {
            awaitGrant(wait, limit);
        } catch (UnusableDataDir | ListenFailure e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
        ClientSockets sockets = ClientSockets.bind(config.addresses().listenClients(), "listen-client-urls");
        try {
            return next.start(sockets);
        } catch (StartFailure | InterruptedException | RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    private void awaitGrant(RepairWait wait, Duration limit) throws StartFailure, InterruptedException {
        Thread hints = PeerHints.beginForRepair(config, wait.search());
        try {
            wait.await(limit);
        } catch (UnusableDataDir e) {
            if (!wait.wasRemoved()) {
                throw e;
            }
            OwnRemoval.record(config.dataDir());
            throw OwnRemoval.refusal(config.dataDir());
        } finally {
            hints.interrupt();
        }
    }

    /// The member's settings.
    ///
    /// @param v3Roots v3's root users, for the peer port
    MemberSettings settings(Supplier<Access> v3Roots, Audit audit) {
        List<PeerPort.Listen> listen = config.addresses().listenPeers().stream()
                .map(url -> new PeerPort.Listen(url.socketAddress(), url.secure() ? tls.peers() : null))
                .toList();
        MachineChanges changes = MachineChanges.of(config);
        PeerPort peerPort = new PeerPort(
                listen,
                tls.toPeers(),
                mode.get().v2() != Emulation.V2Api.CLOSED
                        ? cluster -> new MachinePeerApi(cluster, changes, v3Roots, audit)
                        : null,
                config.clients().limits().patience(),
                mode::forPeers);
        return new MemberSettings(
                membership,
                config.data(),
                config.raft(),
                peerPort,
                forced,
                OffsetClock.ofProcess(),
                written,
                config.addresses().namesOwnPeerUrls(),
                ApplyObserver.NONE);
    }
}
