package io.muster.etcdctl.cluster;

import io.muster.etcdctl.http.Connection;
import io.muster.etcdctl.http.Deadline;
import io.muster.etcdctl.http.TcpDialer;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The dialer of connections to members.
public final class Dialer {
    private final Duration timeout;
    private final TlsOptions tls;
    private volatile @Nullable SSLSocketFactory secureSockets;

    /// Sets the timeout of connections. TLS files are read at the first HTTPS connection.
    public Dialer(Duration timeout, TlsOptions tls) {
        this.timeout = timeout;
        this.tls = tls;
    }

    Duration timeout() {
        return timeout;
    }

    Connection dial(Endpoint endpoint, Deadline deadline) throws MemberUnreachable, CommandFailure {
        if (endpoint.secure() && secureSockets == null) {
            // Reading files must not use up the member's time.
            secureSockets = tls.context().getSocketFactory();
        }
        Deadline limit = Deadline.in(timeout).earlier(deadline);
        try {
            return Connection.of(
                    TcpDialer.dial(endpoint.host(), endpoint.port(), endpoint.secure() ? secureSockets : null, limit));
        } catch (IOException e) {
            throw new MemberUnreachable(String.valueOf(e.getMessage()));
        }
    }
}
