package io.muster.member.peer;

import io.muster.common.os.Reason;
import io.muster.http.client.Authority;
import io.muster.http.tls.ClientTls;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The opener of a link's connection. It connects, starts TLS if the URL requires it, sends the hello and
/// waits for the welcome. It blocks the calling thread, but only for a short time.
final class LinkDialer {
    // Enough for one retransmission by TCP, which comes after a second. The third attempt would come only
    // after seven seconds.
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;
    private static final long HELLO_TIMEOUT_MILLIS = 5000;

    private final Supplier<Hello> hello;
    private final Verdicts verdicts;
    private final @Nullable ClientTls tls;
    private final LinkAttempts attempts;

    @FunctionalInterface
    interface Verdicts {
        /// Handles the response to a hello.
        ///
        /// @param verdict see [Hello]
        /// @param reason may be empty
        void received(String url, int verdict, String reason);
    }

    /// @param hello this member's hello, requested for each connection
    /// @param tls for `https` URLs; null when there are none
    LinkDialer(Supplier<Hello> hello, Verdicts verdicts, @Nullable ClientTls tls) {
        this.hello = hello;
        this.verdicts = verdicts;
        this.tls = tls;
        this.attempts = new LinkAttempts(tls != null && !tls.secrets().isEmpty());
    }

    /// Opens a connection.
    ///
    /// @return a non-blocking connection that is ready for frames
    LinkChannel dial(String url) throws IOException {
        try {
            LinkChannel wire = open(url);
            attempts.succeeded();
            return wire;
        } catch (IOException e) {
            throw attempts.failed(url, e);
        }
    }

    LinkAttempts attempts() {
        return attempts;
    }

    private LinkChannel open(String url) throws IOException {
        URI uri = URI.create(url);
        boolean secure = Authority.isSecure(uri);
        if (tls != null) {
            tls.requireAllowed(secure);
        }
        Authority authority = Authority.of(uri)
                .filter(_ -> secure || Authority.isUnix(uri) || "http".equals(uri.getScheme()))
                .orElseThrow(() -> new IOException("its peer URL " + url + " is not of the form http://host:port"));
        SocketChannel channel = Authority.isUnix(uri)
                ? connect(url, UnixDomainSocketAddress.of(uri.getAuthority()))
                : connect(url, authority.host(), authority.port(secure));
        try {
            channel.configureBlocking(false);
            LinkChannel wire =
                    secure ? secured(channel, authority.host(), authority.port(true)) : new LinkChannel.Plain(channel);
            introduce(url, wire);
            return wire;
        } catch (IOException e) {
            channel.close();
            throw new IOException(url + ": " + Reason.of(e), e);
        }
    }

    // Such a connection succeeds or fails at once, unless it is blocking and the listener's queue is full.
    private static SocketChannel connect(String url, UnixDomainSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.configureBlocking(false);
            if (!channel.connect(address)) {
                throw new IOException("it accepts no connection");
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw new IOException(url + ": " + e.getMessage(), e);
        }
    }

    /// Connects to the first address of the host that accepts the connection.
    private static SocketChannel connect(String url, String host, int port) throws IOException {
        IOException last = new UnknownHostException("no such host");
        for (InetAddress address : addresses(host)) {
            SocketChannel channel = SocketChannel.open();
            try {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.socket().connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
                return channel;
            } catch (IOException e) {
                channel.close();
                last = e;
            }
        }
        throw new IOException(url + ": " + last.getMessage(), last);
    }

    private static List<InetAddress> addresses(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private LinkChannel secured(SocketChannel channel, String host, int port) throws IOException {
        if (tls == null) {
            throw new IOException("this member has no TLS for its peers; set --peer-cert-file and --peer-key-file");
        }
        return new LinkChannel.Secured(channel, tls, host, port);
    }

    private void introduce(String url, LinkChannel wire) throws IOException {
        try (Selector selector = Selector.open()) {
            Patience patience = new Patience(selector, wire.channel().register(selector, SelectionKey.OP_READ));
            ByteBuffer bytes = hello.get().encode();
            do {
                wire.write(bytes);
            } while ((bytes.hasRemaining() || !wire.isSent()) && patience.waits(!wire.awaitsAnswer()));
            int verdict = read(wire, 1, patience).get();
            int length = verdict == Hello.WELCOME
                    ? 0
                    : Short.toUnsignedInt(read(wire, 2, patience).getShort());
            String reason =
                    StandardCharsets.UTF_8.decode(read(wire, length, patience)).toString();
            verdicts.received(url, verdict, reason);
            if (verdict != Hello.WELCOME) {
                throw new IOException("it refused: this member " + reason);
            }
        }
    }

    private static ByteBuffer read(LinkChannel wire, int size, Patience patience) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining()) {
            int count = wire.read(bytes);
            if (count < 0) {
                throw new EOFException("it closed the connection without a response");
            }
            if (count == 0 && bytes.hasRemaining()) {
                patience.waits(false);
            }
        }
        return bytes.flip();
    }

    /// The time limit for the other side's response to the hello.
    private static final class Patience {
        private final Selector selector;
        private final SelectionKey key;
        private final long deadline = System.nanoTime() + HELLO_TIMEOUT_MILLIS * 1_000_000;

        Patience(Selector selector, SelectionKey key) {
            this.selector = selector;
            this.key = key;
        }

        /// Waits until bytes can be read, or also until more can be written. Always returns true.
        boolean waits(boolean alsoToWrite) throws IOException {
            long rest = (deadline - System.nanoTime()) / 1_000_000;
            if (rest <= 0) {
                throw new LinkAttempts.HelloTimeout(
                        "it did not respond to the hello within " + HELLO_TIMEOUT_MILLIS + " ms");
            }
            key.interestOps(alsoToWrite ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ);
            selector.select(rest);
            selector.selectedKeys().clear();
            return true;
        }
    }
}
