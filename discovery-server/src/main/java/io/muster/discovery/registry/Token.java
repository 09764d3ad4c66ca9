package io.muster.discovery.registry;

import io.muster.common.tls.Digests;
import io.muster.keyspace.Key;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.token.TokenKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The name of one cluster that is being bootstrapped. Every client that knows it may join, unless it is the
/// read-only name of a secret token.
///
/// @param name 32 lower-case hex digits if this service created it; any name in private discovery
public record Token(String name) {
    /// The directory of all tokens, as nodes see it.
    public static final Key REGISTRY = Key.of("/_etcd/registry");

    /// The directory of records and reports, which no client can reach. It lies outside the registry, so that
    /// its changes wake no watch there.
    static final Key INTERNAL = Key.of("/_etcd/muster");

    private static final int BYTES = 16;
    private static final int BRIEF = 8;
    private static final int SHARDS = 256;
    private static final List<Key> RECORDS = shards("tokens");
    private static final List<Key> REPORTS = shards("reports");
    private static final Pattern FORM = Pattern.compile("[a-f0-9]{" + 2 * BYTES + "}");

    public Token {
        if (!isName(name)) {
            throw new IllegalArgumentException("'" + name + "' cannot be the name of a token");
        }
    }

    /// A random token. It is as hard to guess as the output of `random`.
    public static Token random(RandomGenerator random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return new Token(HexFormat.of().formatHex(bytes));
    }

    /// Whether a text has the form of a created token.
    public static boolean isToken(String text) {
        return FORM.matcher(text).matches();
    }

    /// The token whose directory is the key or holds it; empty for keys outside the registry and for hidden
    /// names.
    public static Optional<Token> of(Key key) {
        if (!key.isAtOrBelow(REGISTRY) || key.equals(REGISTRY)) {
            return Optional.empty();
        }
        String below = key.path().substring(REGISTRY.path().length() + 1);
        int slash = below.indexOf('/');
        String name = slash < 0 ? below : below.substring(0, slash);
        return isName(name) ? Optional.of(new Token(name)) : Optional.empty();
    }

    /// The name by which a secret token can be read. It does not reveal the secret name.
    Token readOnlyName() {
        byte[] hash = Digests.sha256().digest(("muster: read " + name).getBytes(StandardCharsets.UTF_8));
        return new Token(HexFormat.of().formatHex(Arrays.copyOf(hash, BYTES)));
    }

    /// The directory in which members register.
    public Key directory() {
        return REGISTRY.child(name);
    }

    /// The key of the cluster's size, which nodes read first.
    public Key sizeKey() {
        return directory().child("_config/size");
    }

    /// The key at which the running cluster publishes its members.
    public Key clusterKey() {
        return directory().child(PublishedCluster.NAME);
    }

    /// One of the keys that its cluster reads and writes.
    public Key key(TokenKey key) {
        return directory().child(key.name());
    }

    /// The key of the token's record.
    Key recordKey() {
        return RECORDS.get(shard()).child(name);
    }

    /// The directory of its nodes' reports.
    Key reportsKey() {
        return REPORTS.get(shard()).child(name);
    }

    /// The directories of all records. Each stays small enough to be read at once.
    static List<Key> recordShards() {
        return RECORDS;
    }

    /// The directories of all reports.
    static List<Key> reportShards() {
        return REPORTS;
    }

    /// The beginning of the name. It identifies the token in a log, and is too short to join by.
    public String brief() {
        return name.substring(0, Math.min(BRIEF, name.length()));
    }

    @Override
    public String toString() {
        return name;
    }

    private int shard() {
        return Math.floorMod(name.hashCode(), SHARDS);
    }

    private static List<Key> shards(String what) {
        return IntStream.range(0, SHARDS)
                .mapToObj(shard -> INTERNAL.child(what + "/%02x".formatted(shard)))
                .toList();
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && !name.startsWith("_")
                && Key.of(name).path().equals("/" + name)
                && name.indexOf('/') < 0;
    }
}
