package io.muster.traffic.audit;

import io.muster.common.bytes.Utf8;
import io.muster.common.etcd.ClusterSecret;
import io.muster.traffic.Sender;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The description of one request, of bounded size. One thread at a time fills it.
public final class AuditEvent {
    /// The sender of what a member does by itself.
    public static final Sender MEMBER = Sender.anonymous("");

    /// The detail with the name of a failed login.
    public static final String CLAIMED_USER = "claimedUser";

    /// The detail with a lease's ID.
    public static final String LEASE = "lease";

    private static final int KEY_BYTES = 1 << 10;
    private static final int ALL_KEYS_BYTES = 64 << 10;
    private static final int KEYS = 256;
    private static final int TEXT_CHARS = 512;
    private static final int DETAILS = 16;
    private static final int OBJECT_BYTES = 200;

    private final String api;
    private final String operation;
    private final boolean read;
    private final List<KeyUse> keys = new ArrayList<>(1);
    private final Map<String, String> details = new LinkedHashMap<>();
    private int keyBytes;
    private Sender sender = MEMBER;
    private AuditResult result = AuditResult.OK;
    private String error = "";
    private long revision;
    private long index;

    /// @param api `v2` or `v3`; empty for neither
    /// @param read whether the request changes nothing
    public AuditEvent(String api, String operation, boolean read) {
        this.api = api;
        this.operation = clip(withoutCredentials(operation));
        this.read = read;
    }

    /// A lease's ID as `etcdctl` prints it.
    public static String leaseId(long id) {
        String hex = Long.toHexString(id);
        return "0".repeat(16 - hex.length()) + hex;
    }

    /// Adds keys. Long ones, and those beyond the limits, are replaced by a range that contains them.
    public AuditEvent add(KeyUse use) {
        KeyInterval bounded = use.keys().widen(KEY_BYTES);
        if (keys.size() < KEYS && keyBytes < ALL_KEYS_BYTES) {
            keyBytes += bounded.bytes();
            keys.add(bounded.equals(use.keys()) ? use : use.within(bounded));
            return this;
        }
        for (int i = keys.size() - 1; i >= 0; i--) {
            KeyUse rest = keys.get(i);
            if (rest.inexact() && rest.action().equals(use.action())) {
                KeyInterval both = rest.keys().span(bounded);
                KeyUse merged = new KeyUse(use.action(), both).within(both);
                keys.set(
                        i,
                        rest.deleted() == null || use.deleted() == null
                                ? merged
                                : merged.withDeleted(rest.deleted() + use.deleted()));
                return this;
            }
        }
        keyBytes += bounded.bytes();
        keys.add(use.within(bounded));
        return this;
    }

    /// Adds what the request names besides keys. Several texts of one name are joined. Never pass a secret.
    public AuditEvent detail(String name, String text) {
        if (details.size() < DETAILS && name.length() < TEXT_CHARS) {
            details.merge(name, clip(withoutCredentials(text)), (first, second) -> clip(first + "," + second));
        }
        return this;
    }

    /// Sets the v3 revision after the request.
    public AuditEvent revision(long after) {
        revision = after;
        return this;
    }

    /// Sets the v2 index after the request.
    public AuditEvent index(long after) {
        index = after;
        return this;
    }

    /// Sets the result, with a text that the client has not chosen; empty for none.
    public AuditEvent ended(Sender from, AuditResult outcome, String reason) {
        sender = from;
        result = outcome;
        error = clip(withoutCredentials(reason));
        return this;
    }

    public boolean isRead() {
        return read;
    }

    AuditResult result() {
        return result;
    }

    /// An estimate of the heap that it holds.
    int bytes() {
        int bytes = OBJECT_BYTES * (2 + keys.size() + details.size()) + keyBytes + 2 * operation.length();
        for (String text : details.values()) {
            bytes += 2 * text.length();
        }
        return bytes + 2 * (error.length() + sender.user().length());
    }

    AuditLine line(Instant time, String member, String memberId, long sequence) {
        Map<String, String> shown = new LinkedHashMap<>();
        details.forEach((name, text) -> shown.put(clean(name), clean(text)));
        return new AuditLine(
                AuditLine.FORMAT,
                time.toString(),
                member,
                memberId,
                sequence,
                Utf8.withoutLoneSurrogates(clip(sender.user())),
                Utf8.withoutLoneSurrogates(clip(sender.certificateName())),
                sender.address(),
                sender.proxy(),
                sender.forwardedFor(),
                api,
                clean(operation),
                read,
                keys.stream().map(AuditLine.Keys::of).toList(),
                shown,
                revision,
                index,
                result,
                clean(error));
    }

    // A secret may have been given by mistake in place of a name or inside a URL.
    private static String clean(String text) {
        return text.isEmpty() ? text : Utf8.withoutLoneSurrogates(ClusterSecret.redact(text));
    }

    // Up to the last `@`, because a password may have any character.
    private static String withoutCredentials(String text) {
        int scheme = text.indexOf("://");
        int at = text.lastIndexOf('@');
        return scheme < 0 || at < scheme ? text : text.substring(0, scheme + 3) + text.substring(at + 1);
    }

    private static String clip(String text) {
        return text.length() <= TEXT_CHARS ? text : text.substring(0, TEXT_CHARS) + "...";
    }
}
