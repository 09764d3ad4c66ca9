package io.muster.agent;

import io.muster.agent.machine.LeaveRecord.Fact;
import io.muster.agent.machine.StepFailed;
import io.muster.common.net.Deadline;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.join.MembershipClient.RequestRefused;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.member.cluster.LeaveProtocol.LeaveOrder;
import io.muster.member.cluster.LeaveProtocol.Roster;
import io.muster.storage.MemberIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Takes a machine or a lost member out of its cluster. Every step may be repeated.
///
/// @param given client URLs to use instead of those that the machine knows
record Leaving(OwnMember own, List<String> given, Duration timeout) {
    /// Takes this machine out.
    void ofMachine() throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        if (own.identity().isEmpty()) {
            stopProxy();
        }
        // A proxy may have been promoted while it was drained.
        Optional<MemberIdentity> identity = own.identity();
        if (identity.isPresent()) {
            if (!own.record().has(Fact.REMOVED)) {
                remove(identity.get());
                own.record().add(Fact.REMOVED);
            }
            own.fleet().drain(false);
            own.progress().accept("stopping " + own.service().name());
            own.service().keepStopped();
        }
        own.service().endOverride();
        own.progress()
                .accept("this machine has left the cluster, also after a reboot; its data stays in "
                        + own.config().dataDir() + ". To return: node-agent join");
        own.config().tls().secret().ifPresent(secret -> own.progress()
                .accept("the cluster secret stays in "
                        + secret.settings().file().path()
                        + "; before you give this machine away, run etcdctl secret rotate on another"));
    }

    /// Removes another member, which is down.
    void ofMember(String nameOrId) throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        List<String> endpoints = endpoints();
        long clusterId = own.identity().map(MemberIdentity::clusterId).orElse(0L);
        try {
            Roster roster = own.client().roster(endpoints, clusterId);
            var order = new LeaveOrder(roster.clusterId(), resolve(nameOrId, roster), "", false);
            send(endpoints, order);
            awaitRemoval(endpoints, order);
        } catch (RequestRefused e) {
            throw new CommandFailed("cannot remove %s: %s".formatted(nameOrId, e.getMessage()), e);
        }
    }

    private void stopProxy() throws CommandFailed, IOException, StepFailed {
        Path dataDir = own.config().dataDir();
        if (!own.record().has(Fact.LEFT)
                && !ClusterFile.isProxy(dataDir)
                && ClusterFile.peek(dataDir).isEmpty()) {
            throw new CommandFailed(dataDir + " holds neither a member nor a proxy; mount its disk, or run"
                    + " node-agent leave --member NAME on another machine");
        }
        own.fleet().drain(own.service().isActive());
        own.progress().accept("stopping the proxy in " + own.service().name());
        own.service().keepStopped();
    }

    private void remove(MemberIdentity self)
            throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        own.progress().accept("checking that member " + Long.toHexString(self.memberId()) + " can leave");
        Optional<String> clone = own.client().cloneObjection(self);
        if (clone.isPresent()) {
            throw new CommandFailed("cannot leave, and nothing was changed: " + clone.get());
        }
        String machine = own.service().machineId();
        List<String> endpoints = endpoints();
        Roster roster;
        try {
            roster = own.client().leave(endpoints, new LeaveOrder(self.clusterId(), self.memberId(), machine, true));
        } catch (RequestRefused e) {
            throw new CommandFailed("cannot leave, and nothing was changed: " + e.getMessage(), e);
        }
        own.fleet().drain(roster.includes(self.memberId()) && own.service().isActive());
        var order = new LeaveOrder(self.clusterId(), self.memberId(), machine, false);
        try {
            send(endpoints, order);
        } catch (RequestRefused e) {
            own.progress().accept("the removal was refused: " + e.getMessage());
            own.fleet().undo();
            throw new CommandFailed(
                    "cannot leave: " + e.getMessage()
                            + ". The machine is in service again; fleetctl rebalance returns units to it",
                    e);
        }
        awaitRemoval(
                endpoints.stream()
                        .filter(url -> !own.config().clientUrls().contains(url))
                        .toList(),
                order);
    }

    // The local member comes first, because it hands over leadership before it proposes its removal.
    private List<String> endpoints() throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        List<String> endpoints = new ArrayList<>();
        if (given.isEmpty() && own.service().isActive()) {
            endpoints.addAll(own.config().clientUrls());
        }
        endpoints.addAll(own.others(given));
        if (endpoints.isEmpty()) {
            throw new CommandFailed(own.client().whyNoMember() + "; name a client URL with --endpoints");
        }
        return endpoints;
    }

    private void send(List<String> endpoints, LeaveOrder order)
            throws CommandFailed, RequestRefused, InterruptedException {
        own.progress().accept("removing member " + Long.toHexString(order.id()));
        Deadline deadline = Deadline.in(timeout);
        while (true) {
            try {
                var _ = own.client().leave(endpoints, order);
                return;
            } catch (RequestRefused e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                pause(deadline, String.valueOf(e.getMessage()));
            }
        }
    }

    // Until the Raft group has dropped the member, the others may need its vote.
    private void awaitRemoval(List<String> others, LeaveOrder order)
            throws CommandFailed, IOException, InterruptedException {
        String removed = "member " + Long.toHexString(order.id()) + " was removed";
        Deadline deadline = Deadline.in(timeout);
        while (true) {
            try {
                Roster roster = own.client().roster(others, order.clusterId());
                if (!roster.includes(order.id())) {
                    own.progress().accept(removed + "; " + roster.describe());
                    return;
                }
                pause(deadline, "the Raft group still includes the member");
            } catch (RequestRefused e) {
                // The member records its removal only after its peers have dropped it.
                if (!order.machine().isEmpty() && own.isRemoved()) {
                    own.progress().accept(removed);
                    return;
                }
                pause(deadline, String.valueOf(e.getMessage()));
            }
        }
    }

    private void pause(Deadline deadline, String reason) throws CommandFailed, InterruptedException {
        if (deadline.hasPassed()) {
            throw new CommandFailed("the removal is not confirmed: " + reason + "; repeat the command to complete it");
        }
        own.progress().accept("waiting: " + reason);
        Thread.sleep(OwnMember.POLL_INTERVAL);
    }

    private static long resolve(String nameOrId, Roster roster) throws CommandFailed {
        List<MemberInfo> matching = roster.members().stream()
                .filter(member ->
                        member.name().equals(nameOrId) || member.hexId().equals(nameOrId))
                .toList();
        if (matching.size() == 1) {
            return matching.getFirst().id();
        }
        if (matching.isEmpty() && nameOrId.matches("\\p{XDigit}{1,16}")) {
            return Long.parseUnsignedLong(nameOrId, 16);
        }
        throw new CommandFailed("%s the name '%s'; use one of these IDs, or that of a removed member: %s"
                .formatted(
                        matching.isEmpty() ? "no member has" : "several members have",
                        nameOrId,
                        roster.members().stream()
                                .map(member -> member.hexId() + " (" + member.name() + ")")
                                .collect(Collectors.joining(", "))));
    }
}
