package io.muster.keyspace.server.v04;

import io.muster.api.v2.V3Roots;
import io.muster.consensus.MemberRole;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.cluster.MachineConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The removal of members by the leader as in etcd 0.4: members that are silent for longer than
/// `removeDelay`, and those beyond `activeSize`. A removed member stops.
public final class MachineRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(MachineRemoval.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Member member;
    private final MachineChanges changes;
    private final V3Roots v3Roots;
    private volatile boolean underWay;

    private MachineRemoval(Member member, MachineChanges changes) {
        this.member = member;
        this.changes = changes;
        this.v3Roots = new V3Roots(member);
    }

    /// Starts to check once a second whether this member leads and another one must be removed.
    public static void begin(Member member, MachineChanges changes) {
        if (changes != MachineChanges.NONE) {
            member.repeat(new MachineRemoval(member, changes)::look, PAUSE);
        }
    }

    private void look() {
        if (underWay || member.status().role() != MemberRole.LEADER) {
            return;
        }
        // Any client can write the configuration's key, and only a root user may remove members.
        if (member.access().enabled()
                ? changes != MachineChanges.ALL
                : v3Roots.get().enabled()) {
            return;
        }
        MachineConfig config = config();
        Set<Long> voters = member.voters();
        List<MemberInfo> active = member.members().stream()
                .filter(each -> voters.contains(each.id()))
                .toList();
        Optional<MemberInfo> silent = active.stream()
                .filter(other -> other.id() != member.id() && member.isSilent(other.id(), config.patience()))
                .findFirst();
        if (silent.isPresent()) {
            remove(
                    silent.get(),
                    "it was silent for more than " + config.removeDelay() + " s",
                    id -> member.change(new MemberChange.Remove(id)));
        } else if (active.size() > config.activeSize()) {
            // The highest ID, even the leader's own: during a leader change, both leaders must choose the same member.
            // It leaves no vacancy, or a proxy would join and cause the next removal.
            remove(active.getLast(), "there are more than " + config.activeSize() + " members", member::leave);
        }
    }

    private void remove(MemberInfo other, String reason, LongFunction<CompletableFuture<CommandOutcome>> removal) {
        LOG.warn("removing member {} ({}): {}", other.hexId(), other.name(), reason);
        underWay = true;
        var _ = removal.apply(other.id()).whenComplete((_, _) -> underWay = false);
    }

    private MachineConfig config() {
        Outcome kept = member.keyspace()
                .get(new Read(MachineConfig.KEY, false, false, Read.Consistency.LOCAL))
                .join();
        String value = kept instanceof Event event ? event.node().value() : null;
        return changes == MachineChanges.ALL ? MachineConfig.kept(value) : MachineConfig.requested(value);
    }
}
