package io.muster.discovery.edge;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.muster.common.bytes.JsonWriter;
import io.muster.http.server.RequestTarget;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.CustomRequestLog;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.Response;

/// The access log: one line on standard output for each answered request.
public enum AccessLog {
    /// Apache's common format, as the original writes it.
    COMMON,

    /// A JSON object.
    JSON,

    /// No log.
    OFF;

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final DateTimeFormatter COMMON_TIME =
            DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.ENGLISH);

    // Chosen IDs in any spelling, created tokens, and those that founders name.
    private static final Pattern TOKEN = Pattern.compile("(?<=/new/)([^/?\"\\s]{8})[^/?\"\\s]+"
            + "|([a-f0-9]{8})[a-f0-9]{24}|(?<=/_etcd/registry/)([^/?\"\\s]{8})[^/?\"\\s]+");

    /// @throws IllegalArgumentException with a reason for the user
    static AccessLog parse(String text) {
        for (AccessLog format : values()) {
            if (format.name().toLowerCase(Locale.ROOT).equals(text)) {
                return format;
            }
        }
        throw new IllegalArgumentException("Invalid access log '" + text + "' given: use common, json or off");
    }

    /// The writer of this format; empty for none.
    ///
    /// @param lines receives each line, from many threads
    public Optional<RequestLog> writer(Consumer<String> lines, InstantSource clock) {
        return switch (this) {
            case COMMON ->
                Optional.of(
                        new CustomRequestLog(line -> lines.accept(withoutTokens(line)), CustomRequestLog.NCSA_FORMAT));
            case JSON ->
                Optional.of((request, response) -> lines.accept(withoutTokens(line(request, response, clock))));
            case OFF -> Optional.empty();
        };
    }

    /// The same for gRPC calls.
    public Consumer<AnsweredCall> callWriter(Consumer<String> lines, InstantSource clock) {
        return switch (this) {
            case COMMON ->
                call -> lines.accept("%s - - [%s] \"POST /%s HTTP/2.0\" %d -"
                        .formatted(
                                call.client().getHostAddress(),
                                COMMON_TIME.format(clock.instant().atOffset(ZoneOffset.UTC)),
                                call.method(),
                                call.status()));
            case JSON -> call -> lines.accept(line(call, clock));
            case OFF -> _ -> {};
        };
    }

    /// Shortens tokens: a whole one would let readers of the log join its cluster.
    private static String withoutTokens(String line) {
        return TOKEN.matcher(line).replaceAll("$1$2$3");
    }

    // Omits the query, which may contain a client's secret.
    private static String line(Request request, Response response, InstantSource clock) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("time", clock.instant().toString());
            json.writeStringField("client", Request.getRemoteAddr(request));
            json.writeBooleanField("tls", request.getConnectionMetaData().isSecure());
            json.writeStringField("method", request.getMethod());
            json.writeStringField("path", RequestTarget.of(request).path());
            json.writeNumberField("status", response.getStatus());
            json.writeNumberField("bytes", Response.getContentBytesWritten(response));
            json.writeNumberField("micros", (System.nanoTime() - request.getBeginNanoTime()) / 1_000);
            String agent = request.getHeaders().get(HttpHeader.USER_AGENT);
            if (agent != null) {
                json.writeStringField("agent", agent);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString();
    }

    private static String line(AnsweredCall call, InstantSource clock) {
        return new String(
                new JsonWriter()
                        .open()
                        .moment("time", clock.instant())
                        .member("client", call.client().getHostAddress())
                        .member("tls")
                        .raw(Boolean.toString(call.tls()))
                        .member("method", "POST")
                        .member("path", "/" + call.method())
                        .member("status", call.status())
                        .member("micros", call.took().toNanos() / 1_000)
                        .close()
                        .toByteArray(),
                StandardCharsets.UTF_8);
    }
}
