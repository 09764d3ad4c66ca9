package io.muster.http.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The failure to get a complete response. Its message is for users.
public final class RequestFailure extends IOException {
    private static final long serialVersionUID = 1L;

    private static final String REFUSED = "Connection refused";

    private final String reason;
    private final boolean sent;
    private final boolean late;

    private RequestFailure(String reason, boolean sent, boolean late, @Nullable Throwable cause) {
        super(reason, cause);
        this.reason = reason;
        this.sent = sent;
        this.late = late;
    }

    /// @param sent whether the server may have received the request
    static RequestFailure because(Throwable fault, boolean sent, @Nullable Duration limit) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case RequestFailure known -> {
                    return known;
                }
                case TimeoutException _
                when sent && limit != null -> {
                    return new RequestFailure("no answer within " + limit.toMillis() + " ms", true, true, fault);
                }
                case TimeoutException _, SocketTimeoutException _ -> {
                    return new RequestFailure("no connection in time", sent, false, fault);
                }
                case UnknownHostException _, UnresolvedAddressException _ -> {
                    return new RequestFailure("no such host", sent, false, fault);
                }
                case ConnectException refused -> {
                    String message = Objects.requireNonNullElse(refused.getMessage(), REFUSED);
                    return new RequestFailure(
                            message.equals(REFUSED) ? "connection refused" : message, sent, false, fault);
                }
                case SSLException tls -> {
                    return new RequestFailure("TLS: " + innermost(tls), sent, false, fault);
                }
                default -> {}
            }
        }
        return new RequestFailure(
                sent ? "the connection was closed without an answer" : innermost(fault), sent, false, fault);
    }

    static RequestFailure tooLong(int maxBytes) {
        return new RequestFailure("it answered with more than " + (maxBytes >> 20) + " MB", true, false, null);
    }

    public String reason() {
        return reason;
    }

    /// Whether the server may have received the request.
    public boolean isSent() {
        return sent;
    }

    /// Whether no connection was established.
    public boolean isUnreachable() {
        for (Throwable cause = getCause(); cause != null && !sent; cause = cause.getCause()) {
            if (cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException
                    || cause instanceof UnresolvedAddressException) {
                return !String.valueOf(cause.getMessage()).contains("reset");
            }
        }
        return false;
    }

    /// Whether the server received the request and did not respond in time.
    public boolean isLate() {
        return late;
    }

    private static String innermost(Throwable fault) {
        String said = "no connection";
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            said = cause.getMessage() == null ? said : cause.getMessage();
        }
        return said;
    }
}
