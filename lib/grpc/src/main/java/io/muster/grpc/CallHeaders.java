package io.muster.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads and writes the headers that gRPC defines on top of HTTP/2.
final class CallHeaders {
    /// The result of [#timeoutNanos] for a call without a deadline.
    static final long NO_TIMEOUT = Long.MAX_VALUE;

    private static final long MALFORMED = -1;
    private static final int TIMEOUT_DIGITS_MAX = 8;
    private static final AsciiString OK = AsciiString.cached("200");
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    private static final AsciiString GZIP = AsciiString.cached("gzip");
    private static final AsciiString IDENTITY = AsciiString.cached("identity");
    private static final AsciiString CONNECTION = AsciiString.cached("connection");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /// The start of every response that has a message.
    static final Http2Headers RESPONSE = ReadOnlyHttp2Headers.serverHeaders(false, OK, CONTENT_TYPE, GRPC);

    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    private CallHeaders() {}

    /// Whether a request is meant as a gRPC call.
    static boolean isCall(Http2Headers request) {
        CharSequence type = request.get(CONTENT_TYPE);
        return type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
    }

    /// The whole response to a call that breaks the protocol, with the status and text of etcd's gRPC library; null for
    /// a valid call.
    static @Nullable Http2Headers protocolError(Http2Headers request) {
        CharSequence type = request.get(CONTENT_TYPE);
        if (!isCall(request) || (type.length() > GRPC.length() && "+;".indexOf(type.charAt(GRPC.length())) < 0)) {
            String shown = type == null ? "" : type.toString();
            return error("415", Code.INVALID_ARGUMENT, "invalid gRPC request content-type \"" + shown + "\"");
        }
        if (!POST.contentEquals(request.method())) {
            return error("405", Code.INTERNAL, "a gRPC call must use POST, not " + request.method());
        }
        if (request.contains(CONNECTION)) {
            return error("400", Code.INTERNAL, "HTTP/2 does not allow the header connection");
        }
        if (timeoutNanos(request) == MALFORMED) {
            return error("400", Code.INTERNAL, "malformed grpc-timeout: " + request.get(TIMEOUT));
        }
        CharSequence encoding = request.get(ENCODING);
        if (encoding != null && !encoding.isEmpty() && !isGzip(request) && !IDENTITY.contentEquals(encoding)) {
            String text = "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"";
            return error(OK, Code.UNIMPLEMENTED, text).add("grpc-accept-encoding", GZIP);
        }
        return null;
    }

    static boolean isGzip(Http2Headers request) {
        return GZIP.contentEquals(request.get(ENCODING));
    }

    /// The time until the deadline of a call that has no [#protocolError].
    static long timeoutNanos(Http2Headers request) {
        CharSequence text = request.get(TIMEOUT);
        if (text == null) {
            return NO_TIMEOUT;
        }
        int digits = text.length() - 1;
        if (digits < 1 || digits > TIMEOUT_DIGITS_MAX) {
            return MALFORMED;
        }
        long number = 0;
        for (int i = 0; i < digits; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return MALFORMED;
            }
            number = 10 * number + digit;
        }
        return switch (text.charAt(digits)) {
            case 'H' -> TimeUnit.HOURS.toNanos(number);
            case 'M' -> TimeUnit.MINUTES.toNanos(number);
            case 'S' -> TimeUnit.SECONDS.toNanos(number);
            case 'm' -> TimeUnit.MILLISECONDS.toNanos(number);
            case 'u' -> TimeUnit.MICROSECONDS.toNanos(number);
            case 'n' -> number;
            default -> MALFORMED;
        };
    }

    /// The last value of a header, which is the one that a proxy has added.
    static @Nullable String value(Http2Headers request, String name) {
        if (!request.contains(name)) {
            return null;
        }
        AsciiString last = AsciiString.of(request.getAll(name).getLast());
        return new String(last.array(), last.arrayOffset(), last.length(), US_ASCII);
    }

    /// The end of a response.
    ///
    /// @param refusal null for success
    /// @param begun whether [#RESPONSE] has been sent
    static Http2Headers trailers(@Nullable Refusal refusal, boolean begun) {
        if (refusal == null && begun) {
            return SUCCESS;
        }
        Http2Headers trailers = new DefaultHttp2Headers(false);
        if (!begun) {
            trailers.status(OK).add(CONTENT_TYPE, GRPC);
        }
        return refusal == null
                ? trailers.addInt(STATUS, 0)
                : trailers.addInt(STATUS, refusal.code().number()).add("grpc-message", percentEncoded(refusal.text()));
    }

    private static Http2Headers error(CharSequence httpStatus, Code code, String text) {
        return trailers(new Refusal(code, text), false).status(httpStatus);
    }

    // HTTP/2 forbids a space at either end of a value.
    private static String percentEncoded(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        StringBuilder encoded = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            byte next = bytes[i];
            boolean innerSpace = next == ' ' && i > 0 && i < bytes.length - 1;
            if (innerSpace || (next > ' ' && next <= '~' && next != '%')) {
                encoded.append((char) next);
            } else {
                HEX.toHexDigits(encoded.append('%'), next);
            }
        }
        return encoded.toString();
    }
}
