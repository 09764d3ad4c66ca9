package io.muster.api;

import io.muster.common.bytes.ByteSink;
import io.muster.common.flags.Booleans;
import io.muster.host.process.ProductVersion;
import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.wire.EventJson;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The etcd generation whose behaviour a member follows where the generations differ: in the reading of
/// requests, in responses, and in the meaning of flags. The stored data is the same in every
/// dialect, so members of one cluster may have different ones.
public enum Dialect {
    V0_4("0.4", "0.4.6", "0.4.6"),
    V2_3("2.3", ProductVersion.ETCD_SERVER, ProductVersion.ETCD_CLUSTER),
    V3_4("3.4", "3.4.23", "3.4.0"),
    V3_5("3.5", "3.5.30", "3.5.0"),
    V3_6("3.6", "3.6.14", "3.6.0"),
    V3_7("3.7", "3.7.1", "3.7.0");

    private final String word;
    private final String serverVersion;
    private final String clusterVersion;

    Dialect(String word, String serverVersion, String clusterVersion) {
        this.word = word;
        this.serverVersion = serverVersion;
        this.clusterVersion = clusterVersion;
    }

    /// The names of all dialects, as values of `--compat`.
    public static List<String> words() {
        return Arrays.stream(values()).map(dialect -> dialect.word).toList();
    }

    /// The dialect with this name.
    ///
    /// @param word one of [#words()]
    public static Dialect of(String word) {
        return Arrays.stream(values())
                .filter(dialect -> dialect.word.equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no dialect " + word));
    }

    /// The dialect for an etcd 2 or 3 of this version, written as 304 for etcd 3.4.
    public static Dialect nearest(int version) {
        return version < 300
                ? V2_3
                : Arrays.stream(values())
                        .filter(dialect -> dialect.isEtcd3() && dialect.number() >= version)
                        .findFirst()
                        .orElse(V3_7);
    }

    /// The version, as 304 for etcd 3.4.
    public int number() {
        return Character.digit(word.charAt(0), 10) * 100 + Integer.parseInt(word.substring(2));
    }

    public boolean isAtLeast(Dialect other) {
        return compareTo(other) >= 0;
    }

    @Override
    public String toString() {
        return word;
    }

    /// Reads a boolean field; empty when it is malformed. etcd 0.4 reads everything but `true` as false.
    public Optional<Boolean> readSwitch(String text) {
        if (this == V0_4) {
            return Optional.of(text.equals("true"));
        }
        return Booleans.parse(text);
    }

    /// Whether a TTL may have a sign. With a negative one, the key expires at once.
    public boolean signsTtl() {
        return this == V0_4;
    }

    /// Whether a TTL can be renewed without changing the value.
    public boolean knowsRefresh() {
        return this != V0_4;
    }

    /// Whether a write may ask for a response without nodes.
    public boolean knowsNoValueOnSuccess() {
        return isEtcd3();
    }

    /// Whether a semicolon separates fields like an ampersand; otherwise it is rejected. This depends on the
    /// Go version that each etcd was built with.
    public boolean semicolonsSeparate() {
        return !isEtcd3();
    }

    /// Whether responses contain the cluster's id.
    public boolean tellsClusterId() {
        return this != V0_4;
    }

    /// The etcd version in `/version`, by which clients choose their behaviour.
    public String serverVersion() {
        return serverVersion;
    }

    /// The lowest version among the members, in the form of that etcd.
    public String clusterVersion() {
        return clusterVersion;
    }

    /// Whether `/v2/leader` and `/v2/peers` exist, and `/version` is a line of text.
    public boolean hasFirstPaths() {
        return this == V0_4;
    }

    /// The response to malformed fields.
    ///
    /// @param index the store's index, which the later generations omit here
    public Failure refusal(Failure refused, long index) {
        return this == V0_4 ? new Failure(refused.code(), refused.cause(), index) : refused;
    }

    /// The body of a response; also the line of a stream for one event.
    public byte[] body(Outcome outcome) {
        byte[] line =
                switch (outcome) {
                    case Event event -> EventJson.write(shown(event));
                    case Failure _ -> EventJson.write(outcome);
                };
        return this == V0_4 ? Arrays.copyOf(line, line.length - 1) : line;
    }

    /// Writes the body for an event piece by piece, because it may be large.
    public void writeBody(Event event, ByteSink to) {
        EventJson.write(shown(event), this != V0_4, to);
    }

    /// The response of `/health` when all is well.
    public String healthy() {
        return switch (this) {
            case V0_4, V2_3 -> "{\"health\": \"true\"}";
            case V3_4 -> "{\"health\":\"true\"}";
            case V3_5, V3_6, V3_7 -> "{\"health\":\"true\",\"reason\":\"\"}";
        };
    }

    /// The part of a `Content-Type` that matters where JSON is required. Generations before etcd 3 accept
    /// no parameters.
    public String contentType(String header) {
        int end = header.indexOf(';');
        return isEtcd3() && end >= 0 ? header.substring(0, end).strip() : header;
    }

    /// The permitted schemes of a member's address, as error messages list them.
    public String urlSchemes() {
        return isEtcd3() ? "http, https, unix, or unixs" : "http or https";
    }

    /// Whether a member's address may have this scheme.
    public boolean takesUrlScheme(String scheme) {
        boolean socket = scheme.equals("unix") || scheme.equals("unixs");
        return scheme.equals("http") || scheme.equals("https") || (isEtcd3() && socket);
    }

    /// The error message when another member has the address.
    public String peerUrlTaken() {
        return (isEtcd3() ? "membership" : "etcdserver") + ": peerURL exists";
    }

    /// The error message when another member has the id.
    public String memberIdTaken() {
        return (isEtcd3() ? "membership" : "etcdserver") + ": ID exists";
    }

    public boolean isEtcd3() {
        return isAtLeast(V3_4);
    }

    private Event shown(Event event) {
        Node before = event.prevNode();
        boolean directoryExpired = event.action() == Action.EXPIRE && before != null && before.dir();
        if (isEtcd3() && directoryExpired) {
            Node node = event.node();
            Node expired =
                    new Node(node.key(), null, true, null, 0, List.of(), node.modifiedIndex(), node.createdIndex());
            return new Event(event.action(), expired, before, event.index());
        }
        return event;
    }
}
