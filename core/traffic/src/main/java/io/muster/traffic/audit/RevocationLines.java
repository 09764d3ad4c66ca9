package io.muster.traffic.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes one line of a request to revoke a lease, which knows the sender, and of its effect, which knows the keys. The
/// effect keeps a line of its own if no request to this member has caused it in time. Any thread may call it.
final class RevocationLines {
    private static final class Effect {
        private final AuditEvent event;
        private int requests;
        private boolean explained;

        Effect(AuditEvent event) {
            this.event = event;
        }
    }

    // By lease: the requests that wait, with the effect that has been applied meanwhile.
    private final Map<String, Map<AuditEvent, @Nullable Effect>> waiting = new HashMap<>();

    synchronized void expect(AuditEvent request) {
        waiting.computeIfAbsent(request.revokedLease(), _ -> new HashMap<>()).put(request, null);
    }

    /// Takes an effect, or a request that has ended.
    synchronized void pass(AuditEvent event, Consumer<AuditEvent> lines) {
        Map<AuditEvent, @Nullable Effect> requests = waiting.get(event.revokedLease());
        if (requests == null) {
            lines.accept(event);
        } else if (event.isApplied()) {
            Effect effect = new Effect(event);
            for (var request : requests.entrySet()) {
                if (request.getValue() == null) {
                    request.setValue(effect);
                    effect.requests++;
                }
            }
            if (effect.requests == 0) {
                lines.accept(event);
            }
        } else {
            Effect effect = requests.remove(event);
            if (requests.isEmpty()) {
                waiting.remove(event.revokedLease());
            }
            if (effect != null) {
                effect.explained |= event.adoptKeys(effect.event);
                if (--effect.requests == 0 && !effect.explained) {
                    lines.accept(effect.event);
                }
            }
            lines.accept(event);
        }
    }
}
