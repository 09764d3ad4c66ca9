package io.muster.traffic.audit;

import io.muster.common.bytes.Utf8;
import io.muster.common.etcd.ClusterSecret;
import io.muster.traffic.Sender;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The description of one request, of bounded size. One thread at a time fills it.
public final class AuditEvent {
    /// The sender of what a member does by itself.
    public static final Sender MEMBER = Sender.anonymous("");

    /// The detail with the name of a failed login.
    public static final String CLAIMED_USER = "claimedUser";

    /// The detail with a lease's ID.
    public static final String LEASE = "lease";

    /// The most keys that a line names.
    public static final int KEYS = 256;

    private static final int KEY_BYTES = 1 << 10;
    private static final int ALL_KEYS_BYTES = 64 << 10;
    private static final int COUNTED_KEYS = 16;
    private static final int ALL_COUNTED_KEYS_BYTES = 2 << 10;
    private static final int TEXT_CHARS = 512;
    private static final int DETAILS = 16;
    private static final int OBJECT_BYTES = 200;

    /// What requests must have in common to be counted in one line.
    record Kind(
            Sender sender,
            String api,
            String operation,
            boolean read,
            Map<String, String> details,
            AuditResult result,
            String error) {
        /// The kind of all that a client sends to this API with this result.
        Kind summary(Sender client) {
            return new Kind(client, api, AuditLine.SEVERAL, read, Map.of(), result, "");
        }
    }

    /// The log that writes a line.
    record Source(String member, String memberId, String run, String history) {}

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
    private boolean applied;
    private boolean ineffective;
    private String revokedLease = "";
    private long count;
    private @Nullable Instant since;

    /// @param api `v2` or `v3`; empty for neither
    /// @param read whether the request changes nothing
    public AuditEvent(String api, String operation, boolean read) {
        this.api = api;
        this.operation = clip(withoutCredentials(operation));
        this.read = read;
    }

    /// The end of a lease or a TTL, as a member has applied it.
    public static AuditEvent applied(String api, String operation) {
        AuditEvent event = new AuditEvent(api, operation, false);
        event.applied = true;
        return event;
    }

    /// An event that has yet to [#count] a request.
    ///
    /// @param since null for one request, at the time of the line
    static AuditEvent counting(Kind kind, @Nullable Instant since) {
        AuditEvent event =
                new AuditEvent(kind.api, kind.operation, kind.read).ended(kind.sender, kind.result, kind.error);
        event.details.putAll(kind.details);
        event.since = since;
        return event;
    }

    /// A lease's ID as `etcdctl` prints it.
    public static String leaseId(long id) {
        String hex = Long.toHexString(id);
        return "0".repeat(16 - hex.length()) + hex;
    }

    /// Adds keys. Long ones, and those beyond the limits, are replaced by a range that contains them.
    public AuditEvent add(KeyUse use) {
        KeyInterval bounded = use.keys().widen(KEY_BYTES);
        if (hasRoomForKeys()) {
            keyBytes += bounded.bytes();
            keys.add(bounded.equals(use.keys()) ? use : use.within(bounded));
            return this;
        }
        if (use.recursive()) {
            bounded = bounded.span(use.below().widen(KEY_BYTES));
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

    /// Gives an event without keys those of another.
    public void addKeysOf(AuditEvent other) {
        keys.addAll(other.keys);
        keyBytes += other.keyBytes;
    }

    /// Whether the next key is named, and not replaced by a range.
    public boolean hasRoomForKeys() {
        return count > 0
                ? keys.size() < COUNTED_KEYS && keyBytes < ALL_COUNTED_KEYS_BYTES
                : keys.size() < KEYS && keyBytes < ALL_KEYS_BYTES;
    }

    /// Names the lease that it revokes, for [RevocationLines].
    public AuditEvent revokes(long lease) {
        revokedLease = leaseId(lease);
        return this;
    }

    /// Marks a request that anybody can repeat without effect, although it is not refused.
    public AuditEvent withoutEffect() {
        ineffective = true;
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

    boolean isApplied() {
        return applied;
    }

    /// Empty for any other operation.
    String revokedLease() {
        return revokedLease;
    }

    /// Takes the keys of an applied revocation, if this request has caused it.
    boolean adoptKeys(AuditEvent effect) {
        boolean caused = result == AuditResult.OK && revision == effect.revision;
        if (caused) {
            addKeysOf(effect);
        }
        return caused;
    }

    boolean hadNoEffect() {
        return ineffective || result == AuditResult.DENIED || result == AuditResult.FAILED;
    }

    Kind kind() {
        return new Kind(sender, api, operation, read, details, result, error);
    }

    /// Adds a request without effect, and its keys.
    AuditEvent count(AuditEvent request) {
        count++;
        index = since == null ? request.index : 0;
        for (KeyUse use : request.keys) {
            if (!keys.contains(use)) {
                add(use);
            }
        }
        return this;
    }

    boolean isCounted() {
        return count > 0;
    }

    /// An estimate of the heap that it holds.
    int bytes() {
        int bytes = OBJECT_BYTES * (2 + keys.size() + details.size()) + keyBytes + 2 * operation.length();
        for (String text : details.values()) {
            bytes += 2 * text.length();
        }
        return bytes + 2 * (error.length() + sender.user().length());
    }

    AuditLine line(Instant time, Source source, long sequence, long counted) {
        X509Certificate own = sender.certificate();
        Sender.Claim claim = sender.claim();
        X509Certificate claimed =
                claim == null || claim.chain().isEmpty() ? null : claim.chain().getFirst();
        Map<String, String> shown = new LinkedHashMap<>();
        details.forEach((name, text) -> shown.put(clean(name), clean(text)));
        return new AuditLine(
                AuditLine.FORMAT,
                time.toString(),
                source.member,
                source.memberId,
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
                clean(error),
                issuer(own),
                serial(own),
                Utf8.withoutLoneSurrogates(clip(sender.claimedName())),
                issuer(claimed),
                serial(claimed),
                applied,
                count,
                since == null ? "" : since.toString(),
                revision > 0 || index > 0 ? source.history : "",
                source.run,
                counted);
    }

    private static String issuer(@Nullable X509Certificate certificate) {
        return certificate == null
                ? ""
                : Utf8.withoutLoneSurrogates(
                        clip(certificate.getIssuerX500Principal().getName()));
    }

    private static String serial(@Nullable X509Certificate certificate) {
        return certificate == null ? "" : clip(certificate.getSerialNumber().toString(16));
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
