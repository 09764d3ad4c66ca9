package io.muster.traffic.audit;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.muster.common.bytes.Utf8;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A line of the audit log, whose fields `docs/operate/audit.md` describes. Empty ones are left out.
///
/// @param sequence counts the lines since the member's start, so that a reader notices missing ones
/// @param run is random for each start; empty from 0.4.0
/// @param counted how many of the lines since the start have a `count`, so that their removal is no gap
public record AuditLine(
        int format,
        String time,
        String member,
        String memberId,
        long sequence,
        String user,
        String certificate,
        String address,
        String proxy,
        String forwardedFor,
        String api,
        String operation,
        boolean read,
        List<Keys> keys,
        Map<String, String> details,
        long revision,
        long index,
        @JsonSetter(nulls = Nulls.FAIL) AuditResult result,
        String error,
        String issuer,
        String serial,
        String claimedCertificate,
        String claimedIssuer,
        String claimedSerial,
        boolean applied,
        long count,
        String since,
        String history,
        String run,
        long counted) {
    static final int FORMAT = 1;

    // The operations of the log's own lines.
    static final String START = "Audit/Start";
    static final String STOP = "Audit/Stop";
    static final String LOST = "Audit/Lost";
    static final String MEMBER = "Audit/Member";
    static final String PEER = "Audit/Peer";

    /// The operation of a line that counts requests of several kinds.
    static final String SEVERAL = "(several)";

    /// The operations that delete the keys of a lease.
    public static final String LEASE_EXPIRY = "Lease/LeaseExpire";

    public static final String LEASE_REVOCATION = "Lease/LeaseRevoke";

    /// The operation that deletes v2 keys at the end of their TTL.
    public static final String TTL_EXPIRY = "TTL/Expire";

    /// The v3 revision or the v2 index; 0 for none.
    public long position() {
        return Math.max(revision, index);
    }

    /// Whether the request has created its [#position] for certain.
    boolean tookPosition() {
        if (result != AuditResult.OK || position() == 0 || releasesLock() || acquiresLock()) {
            return false;
        }
        for (Keys each : keys) {
            if (each.action.equals(KeyUse.PUT)
                    || (each.action.equals(KeyUse.DELETE)
                            && (index > 0 || !Long.valueOf(0).equals(each.deleted)))) {
                return true;
            }
        }
        return false;
    }

    boolean releasesLock() {
        return operation.equals("Lock/Unlock") || operation.equals("Election/Resign");
    }

    private boolean acquiresLock() {
        return operation.equals("Lock/Lock") || operation.equals("Election/Campaign");
    }

    /// Whether it is about the end of a lease or a TTL, which several members may have logged.
    boolean isEnd() {
        return result == AuditResult.OK
                && position() > 0
                && (operation.equals(LEASE_REVOCATION)
                        || operation.equals(LEASE_EXPIRY)
                        || operation.equals(TTL_EXPIRY));
    }

    boolean isOfRun(AuditLine other) {
        return !run.isEmpty() && run.equals(other.run);
    }

    /// A [KeyUse] as JSON. Bytes that are not UTF-8 are replaced in the text, and then also given in Base64.
    public record Keys(
            String action,
            String key,
            String keyBase64,
            String rangeEnd,
            String rangeEndBase64,
            boolean recursive,
            boolean inexact,

            @JsonInclude(JsonInclude.Include.NON_NULL) @JsonSetter(nulls = Nulls.SET) @Nullable
            Long deleted,

            String lease,

            @JsonInclude(JsonInclude.Include.NON_NULL) @JsonSetter(nulls = Nulls.SET) @Nullable
            Long ttl) {
        static Keys of(KeyUse use) {
            byte[] key = use.keys().key();
            byte[] end = use.keys().rangeEnd();
            String keyText = Utf8.decodeLossy(key);
            String endText = Utf8.decodeLossy(end);
            return new Keys(
                    use.action(),
                    keyText,
                    base64(key, keyText),
                    endText,
                    base64(end, endText),
                    use.recursive(),
                    use.inexact(),
                    use.deleted(),
                    use.lease(),
                    use.ttl());
        }

        /// The keys as bytes. Malformed Base64 is an `IllegalArgumentException`.
        public KeyUse use() {
            KeyInterval keys = KeyInterval.ofRange(bytes(key, keyBase64), bytes(rangeEnd, rangeEndBase64));
            return new KeyUse(action, keys, recursive, inexact, deleted, lease, ttl);
        }

        /// The key, in which [Utf8] keeps the bytes that are not text.
        public String exactKey() {
            return Utf8.decode(bytes(key, keyBase64));
        }

        /// The end of the range, like [#exactKey].
        public String exactRangeEnd() {
            return Utf8.decode(bytes(rangeEnd, rangeEndBase64));
        }

        private static String base64(byte[] bytes, String text) {
            return text.indexOf('\uFFFD') < 0 ? "" : Base64.getEncoder().encodeToString(bytes);
        }

        private static byte[] bytes(String text, String base64) {
            return base64.isEmpty() ? Utf8.encode(text) : Base64.getDecoder().decode(base64);
        }
    }
}
