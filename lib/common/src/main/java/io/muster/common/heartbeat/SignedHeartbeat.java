package io.muster.common.heartbeat;

import io.muster.common.secret.SigningKey;
import io.muster.common.tls.Digests;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A [ClusterHeartbeat] as it is stored: `name=value` lines, and then one signature for each `key` line.
///
/// The signers are the keys of the writer's cluster secrets and, if it has one, the credential of its
/// discovery token. So either secret of a rotation verifies it, and the credential outlasts any rotation.
public final class SignedHeartbeat {
    /// The length of the longest text, which is ASCII.
    public static final int BYTES_MAX = 16 << 10;

    private static final String FORMAT = "format=1\n";
    private static final String SIGNATURE = "signature";
    private static final int SIGNERS_MAX = 4;
    private static final int DIGEST_BYTES = 16;

    private final String signed;
    private final List<String> signatures;
    private final List<String> keys;
    private final String replaces;
    private final ClusterHeartbeat heartbeat;

    private SignedHeartbeat(String signed, List<String> signatures) {
        this.signed = signed;
        this.signatures = signatures;
        this.keys = values(signed, "key");
        this.replaces = value("replaces");
        this.heartbeat = new ClusterHeartbeat(
                hex(value("heartbeat-of")),
                hex(value("history")),
                hex(value("nonce")),
                Duration.ofMillis(Long.parseLong(value("restore-after"))),
                Boolean.parseBoolean(value("restorable")),
                Instant.ofEpochMilli(Long.parseLong(value("time"))),
                Long.parseLong(value("index")),
                Integer.parseInt(value("target-size")),
                urls("peer"),
                values(signed, "superseded").stream().map(SignedHeartbeat::hex).toList(),
                urls("waiting"));
    }

    /// The text to store.
    ///
    /// @param before the text that it replaces; empty for none
    public static String write(ClusterHeartbeat heartbeat, String before, List<SigningKey> signers) {
        String signed = FORMAT
                + line("heartbeat-of", Long.toHexString(heartbeat.clusterId()))
                + line("history", Long.toHexString(heartbeat.history()))
                + line("nonce", Long.toHexString(heartbeat.nonce()))
                + line("replaces", digest(before))
                + line("restore-after", heartbeat.restoreAfter().toMillis())
                + line("restorable", heartbeat.restorable())
                + line("time", heartbeat.time().toEpochMilli())
                + line("index", heartbeat.index())
                + line("target-size", heartbeat.targetSize())
                + lines(
                        "peer",
                        heartbeat.peerUrls().stream()
                                .map(SignedHeartbeat::encode)
                                .toList())
                + lines(
                        "superseded",
                        heartbeat.superseded().stream().map(Long::toHexString).toList())
                + lines(
                        "waiting",
                        heartbeat.waiting().stream()
                                .map(SignedHeartbeat::encode)
                                .toList())
                + lines("key", signers.stream().map(SigningKey::publicKey).toList());
        return signed
                + lines(
                        SIGNATURE,
                        signers.stream().map(key -> key.signatureOf(signed)).toList());
    }

    /// Reads a text without checking its signatures; empty when it is malformed. Unknown lines are ignored.
    public static Optional<SignedHeartbeat> parse(String text) {
        int end = text.indexOf("\n" + SIGNATURE + "=") + 1;
        if (text.length() > BYTES_MAX
                || !text.startsWith(FORMAT)
                || !text.chars().allMatch(c -> c == '\n' || (c >= ' ' && c <= '~'))) {
            return Optional.empty();
        }
        try {
            return Optional.of(new SignedHeartbeat(text.substring(0, end), values(text.substring(end), SIGNATURE)))
                    .filter(found -> found.keys.size() == found.signatures.size() && found.keys.size() <= SIGNERS_MAX)
                    .filter(found -> found.heartbeat.history() != 0
                            && found.heartbeat.restoreAfter().isPositive());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public ClusterHeartbeat heartbeat() {
        return heartbeat;
    }

    /// The public keys that it names. Any of them may sign the next heartbeat.
    public List<String> keys() {
        return keys;
    }

    /// Whether one of these public keys has signed it.
    public boolean isSignedByAny(Collection<String> trusted) {
        for (int i = 0; i < keys.size(); i++) {
            if (trusted.contains(keys.get(i)) && SigningKey.verifies(keys.get(i), signed, signatures.get(i))) {
                return true;
            }
        }
        return false;
    }

    /// Whether it is signed with a key that the heartbeat in this text names.
    public boolean continues(String before) {
        return parse(before).filter(found -> isSignedByAny(found.keys)).isPresent();
    }

    /// Whether it was written in place of exactly this text. A service without transactions compares that.
    public boolean replaces(String before) {
        return replaces.equals(digest(before));
    }

    private List<String> urls(String name) {
        return values(signed, name).stream()
                .map(url -> URLDecoder.decode(url, StandardCharsets.UTF_8))
                .toList();
    }

    private String value(String name) {
        List<String> values = values(signed, name);
        if (values.size() != 1) {
            throw new IllegalArgumentException("not exactly one " + name);
        }
        return values.getFirst();
    }

    private static List<String> values(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    private static String line(String name, Object value) {
        return name + "=" + value + "\n";
    }

    private static String lines(String name, List<String> values) {
        return values.stream().map(value -> line(name, value)).collect(Collectors.joining());
    }

    private static String encode(String url) {
        return URLEncoder.encode(url, StandardCharsets.UTF_8)
                .replace("%3A", ":")
                .replace("%2F", "/");
    }

    private static long hex(String digits) {
        return Long.parseUnsignedLong(digits, 16);
    }

    private static String digest(String text) {
        return HexFormat.of()
                .formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)), 0, DIGEST_BYTES);
    }
}
