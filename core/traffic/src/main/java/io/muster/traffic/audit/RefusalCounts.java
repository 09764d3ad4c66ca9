package io.muster.traffic.audit;

import io.muster.traffic.Sender;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the repetitions of requests without effect. Its size bounds the memory and the lines of any flood: the more
/// the requests vary, the less a line says about them. Any thread may call it.
final class RefusalCounts {
    private static final int KINDS = 256;
    // One client must not hide the first denial of another.
    private static final int KINDS_OF_CLIENT = 100;
    private static final int SUMMARIES = 64;
    private static final Duration QUIET = Duration.ofSeconds(2);
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private static final class Tally {
        private final Sender client;
        private Instant last;
        private Instant first = Instant.EPOCH;
        private @Nullable AuditEvent pending;

        Tally(Sender client, Instant now) {
            this.client = client;
            this.last = now;
        }

        void count(AuditEvent.Kind kind, AuditEvent event, Instant now) {
            if (pending == null) {
                pending = AuditEvent.counting(kind, now);
                first = now;
            }
            pending.count(event);
            last = now;
        }
    }

    private final Map<AuditEvent.Kind, Tally> kinds = new LinkedHashMap<>();
    private final Map<AuditEvent.Kind, Tally> summaries = new LinkedHashMap<>();
    private final Map<Sender, Integer> kindsOfClient = new HashMap<>();

    /// False for the first request of its kind, which gets a line of its own.
    synchronized boolean counts(AuditEvent event, Instant now) {
        AuditEvent.Kind kind = event.kind();
        Tally tally = kinds.get(kind);
        if (tally == null) {
            Sender client = withoutClaims(kind.sender());
            if (kinds.size() < KINDS && kindsOfClient.getOrDefault(client, 0) < KINDS_OF_CLIENT) {
                kinds.put(kind, new Tally(client, now));
                kindsOfClient.merge(client, 1, Integer::sum);
                return false;
            }
            kind = kind.summary(client);
            if (summaries.size() >= SUMMARIES && !summaries.containsKey(kind)) {
                kind = kind.summary(AuditEvent.MEMBER);
            }
            tally = summaries.computeIfAbsent(kind, _ -> new Tally(client, now));
        }
        tally.count(kind, event, now);
        return true;
    }

    /// Takes the counts that have paused or are a minute old, and forgets the kinds that have ended.
    synchronized List<AuditEvent> takeDue(Instant now, boolean all) {
        List<AuditEvent> due = new ArrayList<>();
        for (Map<AuditEvent.Kind, Tally> tallies : List.of(kinds, summaries)) {
            for (Tally tally : tallies.values()) {
                if (tally.pending != null
                        && (all || hasPassed(QUIET, tally.last, now) || hasPassed(PERIOD, tally.first, now))) {
                    due.add(tally.pending);
                    tally.pending = null;
                }
            }
        }
        summaries.values().removeIf(tally -> tally.pending == null);
        for (var each = kinds.values().iterator(); each.hasNext(); ) {
            Tally tally = each.next();
            if (hasPassed(PERIOD, tally.last, now)) {
                each.remove();
                kindsOfClient.computeIfPresent(tally.client, (_, count) -> count == 1 ? null : count - 1);
            }
        }
        return due;
    }

    // Also if the clock has been set back.
    private static boolean hasPassed(Duration time, Instant since, Instant now) {
        return Duration.between(since, now).abs().compareTo(time) >= 0;
    }

    private static Sender withoutClaims(Sender of) {
        return new Sender(of.user(), of.certificateName(), of.chain(), of.address(), of.proxy(), "", null);
    }
}
