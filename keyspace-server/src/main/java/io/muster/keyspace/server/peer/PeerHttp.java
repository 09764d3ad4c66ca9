package io.muster.keyspace.server.peer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.RunningCluster;
import io.muster.keyspace.server.process.ProductVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The HTTP paths of the peer port: `/members` for a member that wants to join, `/version`, `/muster/figures` for
/// the page of another member, and the paths of [PeerPort#api].
final class PeerHttp extends Handler.Wrapper {
    /// The path of a member's [MemberFigures].
    static final String FIGURES = "/muster/figures";

    private static final JsonFactory JSON = new JsonFactory();

    private final long clusterId;
    private final ClusterView cluster;

    PeerHttp(PeerSettings settings) {
        this.clusterId = settings.clusterId();
        this.cluster = settings.cluster();
        Function<ClusterView, Handler> api = settings.port().api();
        if (api != null) {
            setHandler(api.apply(cluster));
        }
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        response.getHeaders().put("X-Etcd-Cluster-ID", Long.toHexString(clusterId));
        byte[] body;
        switch (Request.getPathInContext(request)) {
            case "/members" -> {
                response.getHeaders().put(RunningCluster.FOUNDERS_HEADER, founders());
                body = json(response, PeerHttp::writeMembers);
            }
            case "/version" -> body = json(response, (out, _) -> writeVersion(out));
            case FIGURES -> body = json(response, (out, _) -> writeFigures(out, cluster.figures()));
            default -> {
                if (super.handle(request, response, callback)) {
                    return true;
                }
                body = notFound(response);
            }
        }
        response.write(true, ByteBuffer.wrap(body), callback);
        return true;
    }

    private String founders() {
        return cluster.founders().stream().map(Long::toHexString).collect(Collectors.joining(","));
    }

    private byte[] json(Response response, Body body) {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            body.write(out, cluster.members());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private interface Body {
        void write(JsonGenerator out, List<MemberInfo> members) throws IOException;
    }

    // Ids are numbers here, unlike in the client API.
    private static void writeMembers(JsonGenerator out, List<MemberInfo> members) throws IOException {
        out.writeStartArray();
        for (MemberInfo member : members) {
            out.writeStartObject();
            out.writeFieldName("id");
            out.writeNumber(Long.toUnsignedString(member.id()));
            writeList(out, "peerURLs", member.peerUrls());
            if (!member.name().isEmpty()) {
                out.writeStringField("name", member.name());
            }
            if (!member.clientUrls().isEmpty()) {
                writeList(out, "clientURLs", member.clientUrls());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeRaw('\n');
    }

    private static void writeList(JsonGenerator out, String name, List<String> values) throws IOException {
        out.writeArrayFieldStart(name);
        for (String value : values) {
            out.writeString(value);
        }
        out.writeEndArray();
    }

    private static void writeVersion(JsonGenerator out) throws IOException {
        out.writeStartObject();
        out.writeStringField("etcdserver", ProductVersion.ETCD_SERVER);
        out.writeStringField("etcdcluster", ProductVersion.ETCD_CLUSTER);
        out.writeEndObject();
    }

    private static void writeFigures(JsonGenerator out, MemberFigures figures) throws IOException {
        out.writeStartObject();
        out.writeStringField("version", figures.version());
        out.writeNumberField("index", figures.index());
        out.writeNumberField("memoryBytes", figures.memoryBytes());
        out.writeNumberField("freeBytes", figures.freeBytes());
        out.writeStringField("trouble", figures.trouble());
        out.writeEndObject();
    }

    private static byte[] notFound(Response response) {
        response.setStatus(HttpStatus.NOT_FOUND_404);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");
        return "404 page not found\n".getBytes(StandardCharsets.UTF_8);
    }
}
