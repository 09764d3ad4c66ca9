package io.muster.agent;

import io.muster.agent.machine.LeaveRecord.Fact;
import io.muster.agent.machine.StepFailed;
import io.muster.common.net.Deadline;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.join.MembershipClient.RequestRefused;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.member.cluster.LeaveProtocol;
import io.muster.member.cluster.LeaveProtocol.LeaveOrder;
import io.muster.member.cluster.LeaveProtocol.Roster;
import io.muster.storage.MemberIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Gives up a machine's place for a successor. Every step may be repeated.
///
/// A voter runs until its removal is committed. After that, its data keeps it out even if this command is interrupted.
/// A machine without a vote may have no data, and would join again, so it is kept stopped first.
final class Retiring {
    private static final Duration RENEWAL = LeaveProtocol.TURN.dividedBy(5);

    private final OwnMember own;
    private final List<String> given;
    private final Deadline deadline;

    private boolean stoppedHere;
    // Whether the cluster may have carried out a request that got no response.
    private boolean unconfirmed;

    /// @param given client URLs to use instead of those that the machine knows
    Retiring(OwnMember own, List<String> given, Duration timeout) {
        this.own = own;
        this.given = given;
        this.deadline = Deadline.in(timeout);
    }

    void run() throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        awaitKnownRole();
        if (own.identity().isEmpty()) {
            own.fleet().drain(own.service().isActive());
        }
        // A spare may get a place at any moment, until it has stopped.
        if (own.identity().isEmpty()) {
            stopEarly();
        }
        Optional<MemberIdentity> identity = own.identity();
        if (identity.isEmpty()) {
            withdrawJoin();
        } else if (!own.record().has(Fact.REMOVED)) {
            remove(identity.get());
            own.record().add(Fact.REMOVED);
        }
        // Before fleet, so that clients move to other members at once.
        own.service().keepStopped();
        own.fleet().drain(false);
        own.service().endOverride();
        own.progress().accept("this machine has retired, and stays out after a reboot. To return: node-agent join");
    }

    // Only a machine without a vote may stop without the leader's consent, and missing data does not prove that. The
    // directory is also empty for a moment while a spare becomes a member.
    private void awaitKnownRole() throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        while (own.identity().isEmpty()) {
            Optional<String> unknown = unknownServer();
            if (unknown.isEmpty()) {
                return;
            }
            String reason =
                    unknown.get() + ", but " + own.config().dataDir() + " holds no member; set ETCD_DATA_DIR in "
                            + own.service().name() + " to the server's directory, or stop a server that has no member";
            if (deadline.hasPassed()) {
                throw new CommandFailed("cannot retire, and nothing was changed: " + reason);
            }
            own.progress().accept("waiting: " + reason);
            Thread.sleep(OwnMember.POLL_INTERVAL);
        }
    }

    // The unit is not active while its server waits for a cluster.
    private Optional<String> unknownServer() throws IOException, StepFailed, StartFailure, InterruptedException {
        Path dataDir = own.config().dataDir();
        if (own.service().isActive()
                && !ClusterFile.isProxy(dataDir)
                && ClusterFile.peek(dataDir).isEmpty()) {
            return Optional.of(own.service().name() + " runs");
        }
        return own.config().mode() == ServerMode.PROXY
                ? Optional.empty()
                : own.client().occupiedPeerUrl().map(url -> "a member runs at " + url);
    }

    private void remove(MemberIdentity self)
            throws CommandFailed, IOException, StepFailed, StartFailure, InterruptedException {
        String member = "member " + Long.toHexString(self.memberId());
        own.progress().accept("asking the leader to retire " + member);
        Optional<String> clone = own.client().cloneObjection(self);
        if (clone.isPresent()) {
            throw failure(clone.get());
        }
        while (true) {
            try {
                Roster roster = attempt(self);
                own.progress().accept(member + " was removed; " + roster.describe());
                return;
            } catch (RequestRefused e) {
                // The member records its removal only after its peers have dropped it.
                if (own.isRemoved()) {
                    own.progress().accept(member + " was removed");
                    return;
                }
                String reason = String.valueOf(e.getMessage());
                unconfirmed &= !e.isDeferred();
                if (!e.isTemporary() || deadline.hasPassed()) {
                    throw failure(reason);
                }
                if (e.isDeferred()) {
                    returnToService();
                }
                own.progress().accept("waiting: " + reason);
                Thread.sleep(OwnMember.POLL_INTERVAL);
            }
        }
    }

    private Roster attempt(MemberIdentity self)
            throws RequestRefused, IOException, StepFailed, StartFailure, InterruptedException {
        List<String> endpoints = endpoints();
        long id = self.memberId();
        String machine = own.service().machineId();
        if (!unconfirmed) {
            var dryRun = new LeaveOrder(self.clusterId(), id, machine, true);
            Roster roster = own.client().retire(endpoints, dryRun);
            if (roster.includes(id)) {
                drainKeepingTurn(endpoints, dryRun);
                if (!roster.voters().contains(id)) {
                    stopEarly();
                }
                own.progress().accept("removing member " + Long.toHexString(id));
            }
        }
        unconfirmed = true;
        return own.client().retire(endpoints, new LeaveOrder(self.clusterId(), id, machine, false));
    }

    private void drainKeepingTurn(List<String> endpoints, LeaveOrder dryRun)
            throws IOException, StepFailed, InterruptedException {
        Thread renewal = Thread.startVirtualThread(() -> keepTurn(endpoints, dryRun));
        try {
            own.fleet().drain(own.service().isActive());
        } finally {
            renewal.interrupt();
            renewal.join();
        }
    }

    private void keepTurn(List<String> endpoints, LeaveOrder dryRun) {
        while (true) {
            try {
                Thread.sleep(RENEWAL);
                var _ = own.client().retire(endpoints, dryRun);
            } catch (RequestRefused _) {
                // The removal is checked again.
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    // The server may have stopped between its admission and its first write to the disk. That member would delay the
    // successor by a minute, but has no vote, so a failure here is only reported.
    private void withdrawJoin() throws IOException, StepFailed, InterruptedException {
        if (own.config().mode() == ServerMode.PROXY) {
            return;
        }
        try {
            List<String> endpoints = own.others(given);
            Roster roster = own.client().roster(endpoints, 0);
            for (MemberInfo member : roster.members()) {
                if (Collections.disjoint(member.peerUrls(), own.config().peerUrls())) {
                    continue;
                }
                if (member.name().isEmpty() && !roster.voters().contains(member.id())) {
                    var order = new LeaveOrder(
                            roster.clusterId(), member.id(), own.service().machineId(), false);
                    Roster after = own.client().retire(endpoints, order);
                    own.progress().accept("member " + member.hexId() + " was removed; " + after.describe());
                } else {
                    own.progress()
                            .accept("member %s has this machine's peer URL, but no data in %s, and stays listed"
                                    .formatted(member.hexId(), own.config().dataDir()));
                }
            }
        } catch (RequestRefused | StartFailure e) {
            own.progress().accept("this machine has no member; cannot check for an unfinished join: " + e.getMessage());
        }
    }

    private void stopEarly() throws IOException, StepFailed {
        stoppedHere |= !own.record().has(Fact.LEFT);
        own.progress().accept("stopping " + own.service().name() + ", which has no vote");
        own.service().keepStopped();
    }

    private void returnToService() throws IOException, StepFailed, InterruptedException {
        if (stoppedHere) {
            own.record().remove(Fact.LEFT);
            own.service().start();
            stoppedHere = false;
        }
        if (!own.service().hasEnded()) {
            own.fleet().undo();
        }
    }

    private CommandFailed failure(String reason) throws IOException, StepFailed, InterruptedException {
        if (unconfirmed) {
            return new CommandFailed("the removal is not confirmed: " + reason
                    + "; repeat the command to complete it, or run node-agent join to return to service");
        }
        returnToService();
        return new CommandFailed("cannot retire, and the member keeps its place: " + reason);
    }

    // Only the leader decides. The members may change while this command waits.
    private List<String> endpoints() throws IOException, StepFailed, StartFailure, InterruptedException {
        List<String> endpoints = new ArrayList<>();
        if (own.service().isActive()) {
            endpoints.addAll(own.config().clientUrls());
        }
        endpoints.addAll(own.others(given));
        return endpoints;
    }
}
