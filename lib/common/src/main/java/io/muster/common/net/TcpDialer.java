package io.muster.common.net;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The dialer of TCP and TLS connections.
public final class TcpDialer {
    /// The first byte with which a TLS port responds to plain text.
    public static final char TLS_ALERT = 0x15;

    public static final String TLS_EXPECTED = "the port expects TLS; use an https:// URL";

    private TcpDialer() {}

    /// Opens a connection. It tries every address of the host in turn.
    ///
    /// @param secureSockets null for a connection without TLS
    /// @throws IOException with all that there is to say, when no address can be reached
    public static Socket dial(String host, int port, @Nullable SSLSocketFactory secureSockets, Deadline limit)
            throws IOException {
        return dial(host, port, secureSockets, limit, null);
    }

    /// Opens a connection without TLS. Each address of the host gets the whole timeout, so that a silent one does not
    /// hide the others.
    public static Socket dial(String host, int port, Duration timeout) throws IOException {
        return dial(host, port, null, Deadline.NONE, timeout);
    }

    private static Socket dial(
            String host, int port, @Nullable SSLSocketFactory secureSockets, Deadline limit, @Nullable Duration each)
            throws IOException {
        IOException first = null;
        for (InetAddress address : addresses(host)) {
            InetSocketAddress target = new InetSocketAddress(address, port);
            try {
                return connect(host, target, secureSockets, each == null ? limit : Deadline.in(each));
            } catch (IOException e) {
                first = first == null ? new IOException(reason(target, e), e) : first;
            }
        }
        throw first == null ? new IOException("dial tcp: lookup " + host + ": no such host") : first;
    }

    private static Socket connect(
            String host, InetSocketAddress target, @Nullable SSLSocketFactory secureSockets, Deadline limit)
            throws IOException {
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.setTcpNoDelay(true);
            // A watch may be silent for days, and must still notice a lost peer.
            socket.setKeepAlive(true);
            socket.connect(target, limit.millisLeft());
            return secureSockets == null ? socket : secured(secureSockets, socket, host, limit);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /// Starts TLS on a connection, and checks that the certificate names the host.
    ///
    /// @param protocols those to offer in ALPN
    public static Socket secured(
            SSLSocketFactory sockets, Socket plain, String host, Deadline limit, String... protocols)
            throws IOException {
        SSLSocket socket = (SSLSocket) sockets.createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(limit.millisLeft());
        socket.startHandshake();
        return socket;
    }

    private static InetAddress[] addresses(String host) {
        try {
            // RFC 6761 fixes this name. To look it up, Java would first search all its libraries for a resolver.
            return host.equals("localhost") ? loopback(host) : InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            return new InetAddress[0];
        }
    }

    private static InetAddress[] loopback(String name) throws UnknownHostException {
        byte[] v4 = {127, 0, 0, 1};
        byte[] v6 = new byte[16];
        v6[15] = 1;
        return new InetAddress[] {InetAddress.getByAddress(name, v4), InetAddress.getByAddress(name, v6)};
    }

    private static String reason(InetSocketAddress target, IOException e) {
        String address = target.getAddress().getHostAddress();
        String shown = address.indexOf(':') < 0 ? address : "[" + address + "]";
        String dial = "dial tcp " + shown + ":" + target.getPort() + ": ";
        return switch (e) {
            case SocketTimeoutException timeout -> dial + "i/o timeout";
            case NoRouteToHostException noRoute -> dial + "connect: no route to host";
            case ConnectException refused
            when "Connection refused".equals(refused.getMessage()) -> dial + "connect: connection refused";
            case SSLException handshake -> dial + "TLS: " + Reason.of(handshake);
            default -> dial + Reason.of(e);
        };
    }
}
