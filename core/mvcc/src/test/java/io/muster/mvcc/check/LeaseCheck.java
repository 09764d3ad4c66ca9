package io.muster.mvcc.check;

import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A lease lives until it is revoked, or for its TTL after every acknowledged renewal. Then all its keys are deleted at
/// one revision, and it never returns. Clients must not grant an ID twice.
final class LeaseCheck {
    private final EventLog log;
    private final RealTime time;
    private final LeaseClock clock;
    private final Map<Long, Life> leases = new TreeMap<>();

    /// What is known of one lease.
    private static final class Life {
        long granted = Long.MAX_VALUE;
        long revocationInvoked = Long.MAX_VALUE;
        // When a client first learned that it had ended, and a revision at which it had.
        long reportedEnded = Long.MAX_VALUE;
        long revokedAt = Long.MAX_VALUE;
        long lastPut;
        long lastRenewalInvoked = Long.MIN_VALUE;
        Duration ttl = Duration.ZERO;

        void renewed(ClientCall call, long seconds) {
            lastRenewalInvoked = Math.max(lastRenewalInvoked, call.invoked());
            ttl = Duration.ofSeconds(seconds);
        }
    }

    LeaseCheck(List<ClientCall> calls, EventLog log, RealTime time, LeaseClock clock) {
        this.log = log;
        this.time = time;
        this.clock = clock;
        calls.forEach(this::note);
        for (long revision = log.base() + 1; revision <= log.last(); revision++) {
            for (Event event : log.eventsAt(revision)) {
                life(event.getKv().getLease()).lastPut = revision;
            }
        }
    }

    private void note(ClientCall call) {
        if (call.response() instanceof LeaseGrantResponse grant) {
            life(grant.getID()).granted = call.returned();
            life(grant.getID()).renewed(call, grant.getTTL());
        } else if (call.response() instanceof LeaseKeepAliveResponse renewal) {
            Life life = life(renewal.getID());
            if (renewal.getTTL() > 0) {
                life.renewed(call, renewal.getTTL());
            } else if (life.granted < call.invoked()) {
                life.reportedEnded = Math.min(life.reportedEnded, call.returned());
            }
        } else if (call.request() instanceof LeaseRevokeRequest revocation && call.rejection() == null) {
            Life life = life(revocation.getID());
            life.revocationInvoked = Math.min(life.revocationInvoked, call.invoked());
            if (call.response() != null) {
                life.reportedEnded = Math.min(life.reportedEnded, call.returned());
                life.revokedAt = Math.min(life.revokedAt, call.revision());
            }
        }
    }

    void check(List<ClientCall> calls, Consumer<String> violations) {
        for (ClientCall call : calls) {
            if (call.response() instanceof LeaseKeepAliveResponse renewal
                    && renewal.getTTL() <= 0
                    && !mayBeMissing(renewal.getID(), call)) {
                violations.accept("a lease ended early: " + call);
            }
        }
        leases.forEach((id, life) -> {
            if (life.lastRenewalInvoked > life.reportedEnded) {
                violations.accept("a lease was renewed after its end: " + id);
            }
            if (life.revokedAt <= log.last()
                    && (life.lastPut > life.revokedAt
                            || !keysOf(id, life.revokedAt).isEmpty())) {
                violations.accept("a revoked lease has keys: " + id + ", after revision " + life.revokedAt);
            }
        });
    }

    /// Whether a call may have found that a lease does not exist.
    boolean mayBeMissing(long id, ClientCall call) {
        Life life = life(id);
        return life.granted >= call.invoked() || mayHaveEnded(life, call.returned());
    }

    /// The lease of which a revision deletes all keys and nothing else; 0 for none.
    long emptiedAt(long revision) {
        List<Event> events = log.eventsAt(revision);
        long id = events.getFirst().getPrevKv().getLease();
        List<Event> deletions = keysOf(id, revision - 1).stream()
                .map(key -> Model.deletion(key, revision))
                .toList();
        return deletions.size() == events.size() && events.containsAll(deletions) ? id : 0;
    }

    /// Whether a revision may be the end of a lease.
    boolean mayEndAt(long id, long revision) {
        return life(id).lastPut < revision && mayHaveEnded(life(id), time.firstSeen(revision));
    }

    // An acknowledged renewal precedes the end, whenever its response arrived.
    private boolean mayHaveEnded(Life life, long by) {
        return life.lastRenewalInvoked <= by
                && (life.ttl.isZero()
                        || life.revocationInvoked < by
                        || by == Long.MAX_VALUE
                        || clock.mayHavePassed(life.ttl, life.lastRenewalInvoked, by));
    }

    private List<KeyValue> keysOf(long id, long revision) {
        return id == 0
                ? List.of()
                : log.keysAt(revision).values().stream()
                        .filter(key -> key.getLease() == id)
                        .toList();
    }

    private Life life(long id) {
        return leases.computeIfAbsent(id, _ -> new Life());
    }
}
