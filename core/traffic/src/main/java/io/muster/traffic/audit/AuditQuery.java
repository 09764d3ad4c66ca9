package io.muster.traffic.audit;

import io.muster.keyspace.Key;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What to find in audit files.
///
/// @param keys null for all requests, also those without keys
/// @param user the name of a user or in a certificate, also a claimed one; empty for all
/// @param reads whether to find permitted reads too
public record AuditQuery(@Nullable Keys keys, String user, Instant since, Instant until, boolean reads) {
    /// The wanted keys of each API. v2 cleans a key, so `a` and `/a/` are its `/a`.
    public record Keys(KeyInterval v2, KeyInterval v3) {
        public static Keys ofKey(String key) {
            return new Keys(KeyInterval.ofKey(Key.of(key).path()), KeyInterval.ofKey(key));
        }

        public static Keys ofPrefix(String prefix) {
            return new Keys(
                    KeyInterval.ofPrefix(prefix.startsWith("/") ? prefix : "/" + prefix), KeyInterval.ofPrefix(prefix));
        }
    }

    boolean concerns(AuditLine line, KeyUse use) {
        return keys == null || use.concerns(line.api().equals("v2") ? keys.v2() : keys.v3());
    }

    boolean overlaps(Instant from, Instant to) {
        return !to.isBefore(since) && !from.isAfter(until);
    }

    /// Whether any of the requests that a line counts may be in the period.
    boolean overlaps(AuditLine line, Instant time) {
        return overlaps(line.since().isEmpty() ? time : Instant.parse(line.since()), time);
    }

    boolean isFromUser(AuditLine line) {
        return user.isEmpty()
                || user.equals(line.user())
                || user.equals(line.certificate())
                || user.equals(line.claimedCertificate())
                || user.equals(line.details().get(AuditEvent.CLAIMED_USER));
    }
}
