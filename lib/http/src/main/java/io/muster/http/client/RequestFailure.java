package io.muster.http.client;

import io.muster.common.tls.TlsRefusal;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The failure to get a complete response. Its message is for users.
public final class RequestFailure extends IOException {
    private static final long serialVersionUID = 1L;

    private static final String REFUSED = "Connection refused";
    private static final Pattern NO_LISTENER =
            Pattern.compile("unreachable|is down|No such file|not supported|unavailable|assign requested");

    private final String reason;
    private final transient Kind kind;
    private final boolean sent;
    private final boolean late;

    /// What the failure shows of the server.
    public sealed interface Kind {}

    /// No connection was established.
    public record Unreachable() implements Kind {}

    /// One side did not accept the other. The server may be healthy.
    public record RefusedByTls(TlsRefusal cause) implements Kind {}

    /// Something accepts connections but gave no usable response, or this process could not find out.
    public record Unknown() implements Kind {}

    private RequestFailure(String reason, Kind kind, boolean sent, boolean late, @Nullable Throwable cause) {
        super(reason, cause);
        this.reason = reason;
        this.kind = kind;
        this.sent = sent;
        this.late = late;
    }

    /// @param sent whether the server may have received the request
    static RequestFailure because(Throwable fault, boolean sent, @Nullable Duration limit) {
        Kind kind = kindOf(fault, sent);
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case RequestFailure known -> {
                    return known;
                }
                case TimeoutException _
                when sent && limit != null -> {
                    return new RequestFailure("no answer within " + limit.toMillis() + " ms", kind, true, true, fault);
                }
                case TimeoutException _, SocketTimeoutException _ -> {
                    return new RequestFailure("no connection in time", kind, sent, false, fault);
                }
                case UnknownHostException _, UnresolvedAddressException _ -> {
                    return new RequestFailure("no such host", kind, sent, false, fault);
                }
                case ConnectException refused -> {
                    String message = Objects.requireNonNullElse(refused.getMessage(), REFUSED);
                    return new RequestFailure(
                            message.equals(REFUSED) ? "connection refused" : message, kind, sent, false, fault);
                }
                case SSLException tls -> {
                    return new RequestFailure("TLS: " + innermost(tls), kind, sent, false, fault);
                }
                default -> {}
            }
        }
        return new RequestFailure(
                sent ? "the connection was closed without an answer" : innermost(fault), kind, sent, false, fault);
    }

    static RequestFailure tooLong(int maxBytes) {
        return new RequestFailure(
                "it answered with more than " + (maxBytes >> 20) + " MB", new Unknown(), true, false, null);
    }

    public String reason() {
        return reason;
    }

    public Kind kind() {
        return kind;
    }

    /// Whether the server may have received the request.
    public boolean isSent() {
        return sent;
    }

    /// Whether no connection was established.
    public boolean isUnreachable() {
        return kind instanceof Unreachable;
    }

    /// Whether the server received the request and did not respond in time.
    public boolean isLate() {
        return late;
    }

    private static Kind kindOf(Throwable fault, boolean sent) {
        Optional<TlsRefusal> refusal = TlsRefusal.of(fault);
        if (refusal.isPresent()) {
            return new RefusedByTls(refusal.get());
        }
        for (Throwable cause = fault; cause != null && !sent; cause = cause.getCause()) {
            if (isFailureToConnect(cause)) {
                return new Unreachable();
            }
        }
        return new Unknown();
    }

    private static boolean isFailureToConnect(Throwable cause) {
        return switch (cause) {
            case ConnectException _,
                    NoRouteToHostException _,
                    SocketTimeoutException _,
                    UnknownHostException _,
                    UnresolvedAddressException _ -> true;
            // The runtime has one type for all other errors, including a reset and a lack of file descriptors.
            case SocketException other ->
                NO_LISTENER.matcher(String.valueOf(other.getMessage())).find();
            default -> false;
        };
    }

    private static String innermost(Throwable fault) {
        String said = "no connection";
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            said = cause.getMessage() == null ? said : cause.getMessage();
        }
        return said;
    }
}
