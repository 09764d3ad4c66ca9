package io.muster.member.peer;

import io.muster.http.tls.ClientTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import tlschannel.ClientTlsChannel;
import tlschannel.NeedsReadException;
import tlschannel.TlsChannel;
import tlschannel.WouldBlockException;

/// The byte stream of a link, plain or with TLS. It does not block, and one thread may read while another
/// writes.
sealed interface LinkChannel {
    /// The most bytes for one write. The JDK copies all remaining bytes to native memory for each, however
    /// few the socket accepts. It reuses that memory only for small writes.
    int SLICE_BYTES = 128 << 10;

    /// Writes as many bytes as the connection accepts at once, and returns their number.
    int write(ByteBuffer bytes) throws IOException;

    /// Whether all written bytes have left this process. If not, call [#write] again when the connection
    /// accepts more, even without new bytes.
    boolean isSent();

    /// Whether the remaining bytes wait for a response of the other side, as in a handshake.
    boolean awaitsAnswer();

    /// Reads the available bytes. Returns their number, or -1 after the end.
    int read(ByteBuffer bytes) throws IOException;

    /// Whether the CA of the other side is still trusted.
    default boolean isTrusted() {
        return true;
    }

    /// Whether a rotation has dropped the CA of the other side, or is about to drop that of this side.
    default boolean isOutdated() {
        return false;
    }

    /// The session in which the other side has shown its certificate; empty without TLS.
    default Optional<SSLSession> session() {
        return Optional.empty();
    }

    /// The underlying socket.
    SocketChannel channel();

    /// Closes the connection.
    void close() throws IOException;

    /// A connection without encryption.
    record Plain(SocketChannel channel) implements LinkChannel {
        @Override
        public int write(ByteBuffer bytes) throws IOException {
            int start = bytes.position();
            int end = bytes.limit();
            try {
                do {
                    channel.write(bytes.limit(bytes.position() + Math.min(end - bytes.position(), SLICE_BYTES)));
                } while (!bytes.hasRemaining() && bytes.position() < end);
            } finally {
                bytes.limit(end);
            }
            return bytes.position() - start;
        }

        @Override
        public boolean isSent() {
            return true;
        }

        @Override
        public boolean awaitsAnswer() {
            return false;
        }

        @Override
        public int read(ByteBuffer bytes) throws IOException {
            return channel.read(bytes);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /// A connection with TLS. The first read or write starts the handshake.
    final class Secured implements LinkChannel {
        private final SocketChannel channel;
        private final TlsChannel tls;
        private final ClientTls source;
        private final Optional<String> signer;
        private final SSLEngine engine;
        private volatile boolean sent = true;
        private volatile boolean awaitsAnswer;

        Secured(SocketChannel channel, ClientTls source, String host, int port) {
            this.source = source;
            this.signer = source.secrets().stream().findFirst();
            this.engine = source.engine(host, port);
            this.channel = channel;
            this.tls = ClientTlsChannel.newBuilder(channel, engine).build();
        }

        @Override
        public Optional<SSLSession> session() {
            return Optional.of(engine.getSession());
        }

        @Override
        public boolean isTrusted() {
            return source.stillTrusts(engine.getSession());
        }

        @Override
        public boolean isOutdated() {
            return signer.isPresent() && (!signer.get().equals(source.secrets().getFirst()) || !isTrusted());
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            int before = bytes.remaining();
            try {
                // Called even without new bytes, because encrypted ones may be waiting.
                tls.write(bytes);
                sent = true;
                awaitsAnswer = false;
            } catch (WouldBlockException e) {
                sent = false;
                awaitsAnswer = e instanceof NeedsReadException;
            }
            return before - bytes.remaining();
        }

        @Override
        public boolean isSent() {
            return sent;
        }

        @Override
        public boolean awaitsAnswer() {
            return awaitsAnswer;
        }

        @Override
        public int read(ByteBuffer bytes) throws IOException {
            try {
                return tls.read(bytes);
            } catch (WouldBlockException e) {
                return 0;
            }
        }

        @Override
        public SocketChannel channel() {
            return channel;
        }

        @Override
        public void close() throws IOException {
            tls.close();
        }
    }
}
