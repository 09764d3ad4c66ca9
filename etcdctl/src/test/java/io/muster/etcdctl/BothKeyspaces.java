package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.client.Cluster;
import io.muster.client.Endpoint;
import io.muster.client.HttpRequest;
import io.muster.client.TlsOptions;
import io.muster.client.socket.HttpResponse;
import io.muster.common.bytes.Utf8;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseLeasesRequest;
import io.muster.grpc.v3.LeaseLeasesResponse;
import io.muster.grpc.v3.LeaseStatus;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.wire.V2Request;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A [LiveMember] whose v2 keys a test writes, and whose v3 keys it inspects.
final class BothKeyspaces implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LiveMember member;
    final Cluster http;
    final V3Channel grpc;

    BothKeyspaces(Path dataDir, String... flags) throws Exception {
        member = new LiveMember(dataDir, flags);
        http = new Cluster(
                List.of(Endpoint.parse(url())), TIMEOUT, new TlsOptions("", "", ""), TIMEOUT, null, Cluster.Trace.NONE);
        grpc = V3Channel.plain(url(), TIMEOUT);
    }

    String url() {
        return member.url();
    }

    CommandLine run(String line) {
        return member.run(line);
    }

    String ok(String line) {
        return member.ok(line);
    }

    /// The exit code of a command line to which nothing is added.
    int runPlain(Map<String, String> env, String... args) {
        var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return Etcdctl.run(List.of(args), env, InputStream.nullInputStream(), nowhere, nowhere);
    }

    /// Runs a v2 command that must succeed.
    void v2(String... args) {
        CommandLine result = CommandLine.run(Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", url()), "", List.of(args));
        assertEquals(0, result.exitCode(), result.err());
    }

    /// Sets a v2 key. Both arguments are URL-encoded.
    void set(String key, String form) throws Exception {
        HttpResponse response = http.ask(HttpRequest.of(new V2Request("PUT", "/v2/keys" + key, form)));
        assertEquals(2, response.status() / 100, response.text());
    }

    void remove(String key) {
        v2("rm", "--recursive", key);
    }

    List<KeyValue> keys(String prefix) {
        ByteString start = ByteString.copyFromUtf8(prefix);
        ByteString end = start.concat(ByteString.copyFrom(new byte[] {-1}));
        return call(RangeRequest.newBuilder().setKey(start).setRangeEnd(end).build(), RangeResponse.class)
                .getKvsList();
    }

    List<String> texts(String prefix) {
        return keys(prefix).stream().map(BothKeyspaces::text).toList();
    }

    static String text(KeyValue key) {
        return Utf8.decode(key.getKey().toByteArray()) + "="
                + Utf8.decode(key.getValue().toByteArray());
    }

    long ttl(long lease) {
        return call(LeaseTimeToLiveRequest.newBuilder().setID(lease).build(), LeaseTimeToLiveResponse.class)
                .getGrantedTTL();
    }

    List<Long> leases() {
        return call(LeaseLeasesRequest.getDefaultInstance(), LeaseLeasesResponse.class).getLeasesList().stream()
                .map(LeaseStatus::getID)
                .sorted()
                .toList();
    }

    /// Differs after any change of v3 keys or leases.
    String v3State() {
        return member.revision() + " " + leases();
    }

    private <A> A call(Message request, Class<A> type) {
        return type.cast(assertInstanceOf(
                        V3Channel.Reply.Response.class, grpc.call(request).join())
                .message());
    }

    @Override
    public void close() {
        grpc.close();
        member.close();
    }
}
