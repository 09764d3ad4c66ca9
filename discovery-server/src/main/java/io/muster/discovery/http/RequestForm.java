package io.muster.discovery.http;

import io.muster.api.Dialect;
import io.muster.api.keys.Form;
import io.muster.common.bytes.Utf8;
import io.muster.http.server.Exchange;
import io.muster.http.server.FormBody;
import io.muster.http.server.RequestTarget;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.MultiPart;
import org.eclipse.jetty.http.MultiPartConfig;
import org.eclipse.jetty.http.MultiPartFormData;
import org.eclipse.jetty.io.content.ByteBufferContentSource;
import org.eclipse.jetty.util.Attributes;

/// Reads the fields of a request's body, then those of its query. As in Go, a malformed body has no fields.
public final class RequestForm {
    private static final Set<String> METHODS_WITH_FORM = Set.of("POST", "PUT", "PATCH");

    // The body is in memory already, and a client must not create temporary files.
    private static final MultiPartConfig IN_MEMORY =
            new MultiPartConfig.Builder().maxMemoryPartSize(Long.MAX_VALUE).build();

    private RequestForm() {}

    /// Reads a body that is declared as URL-encoded or multipart.
    public static Form of(Exchange exchange) {
        return METHODS_WITH_FORM.contains(exchange.request().getMethod())
                ? of(exchange, FormBody.of(type(exchange), exchange.body()))
                : withQuery(exchange, FormBody.NONE);
    }

    /// Reads every body that is not multipart as URL-encoded.
    static Form ofAnyType(Exchange exchange) {
        return of(exchange, new FormBody(Utf8.decode(exchange.body()), Optional.empty()));
    }

    private static Form of(Exchange exchange, FormBody urlEncoded) {
        boolean multipart = type(exchange).toLowerCase(Locale.ROOT).startsWith("multipart/form-data");
        return withQuery(exchange, multipart ? parts(exchange) : urlEncoded);
    }

    // The original is built with a version of Go that ignores fields with a semicolon.
    private static Form withQuery(Exchange exchange, FormBody body) {
        return Form.of(body, RequestTarget.of(exchange.request()).query(), Dialect.V3_4);
    }

    private static String type(Exchange exchange) {
        return Objects.requireNonNullElse(exchange.request().getHeaders().get(HttpHeader.CONTENT_TYPE), "");
    }

    private static FormBody parts(Exchange exchange) {
        var body = new ByteBufferContentSource(ByteBuffer.wrap(exchange.body()));
        StringJoiner fields = new StringJoiner("&");
        try (var parts = MultiPartFormData.getParts(body, new Attributes.Mapped(), type(exchange), IN_MEMORY)) {
            for (MultiPart.Part part : parts) {
                if (part.getName() != null && part.getFileName() == null) {
                    fields.add(
                            encoded(part.getName()) + "=" + encoded(part.getContentAsString(StandardCharsets.UTF_8)));
                }
            }
        } catch (RuntimeException _) {
            // Jetty has no common type for its parser's errors.
            return FormBody.NONE;
        }
        return new FormBody(fields.toString(), Optional.empty());
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
