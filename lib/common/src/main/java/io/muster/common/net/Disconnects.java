package io.muster.common.net;

import io.muster.common.tls.TlsRefusal;
import java.io.EOFException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLException;

/// Recognizes a connection that the server has ended.
public final class Disconnects {
    private Disconnects() {}

    /// Whether a server accepted the connection and then closed it, without a reason.
    public static boolean caused(Throwable failure) {
        if (TlsRefusal.of(failure).isPresent()) {
            return false;
        }
        boolean closed = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case ConnectException _, NoRouteToHostException _, SocketTimeoutException _ -> {
                    return false;
                }
                case EOFException _, SSLException _ -> closed = true;
                // The runtime has one type for these and for local errors.
                case SocketException other ->
                    closed |= String.valueOf(other.getMessage()).matches("(?is).*(reset|broken pipe).*");
                default -> {}
            }
        }
        return closed;
    }
}
