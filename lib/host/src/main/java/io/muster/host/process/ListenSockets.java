package io.muster.host.process;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// Listening TCP and Unix sockets. The file of a Unix socket exists while it is open.
public final class ListenSockets {
    private static final int BACKLOG = 1024;
    private static final int PATH_BYTES_MAX = 106;
    private static final int FILE_TYPE = 0xF000;
    private static final int SOCKET_TYPE = 0xC000;

    private ListenSockets() {}

    /// Binds an address. The socket file of a killed process is replaced.
    public static ServerSocketChannel bind(SocketAddress address) throws IOException {
        ServerSocketChannel channel;
        if (address instanceof UnixDomainSocketAddress unix) {
            check(unix.getPath());
            removeIfStale(unix);
            channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        } else {
            channel = ServerSocketChannel.open();
        }
        try {
            return channel.bind(address, BACKLOG);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /// Checks that a socket file can be created, without creating it.
    public static void check(Path socket) throws IOException {
        Path directory = socket.toAbsolutePath().getParent();
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
            throw new IOException("the path is longer than " + PATH_BYTES_MAX + " bytes");
        }
        if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a writable directory");
        }
        if (Files.exists(socket, LinkOption.NOFOLLOW_LINKS)
                && ((int) Files.getAttribute(socket, "unix:mode", LinkOption.NOFOLLOW_LINKS) & FILE_TYPE)
                        != SOCKET_TYPE) {
            throw new IOException(socket + " exists and is not a socket");
        }
    }

    /// Closes a socket. It may be closed already.
    public static void close(ServerSocketChannel channel) {
        try (channel) {
            if (channel.isOpen() && channel.getLocalAddress() instanceof UnixDomainSocketAddress unix) {
                Files.deleteIfExists(unix.getPath());
            }
        } catch (IOException e) {
            throw new IllegalStateException("a listening socket cannot be closed", e);
        }
    }

    private static void removeIfStale(UnixDomainSocketAddress address) throws IOException {
        if (Files.exists(address.getPath())) {
            try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
                probe.configureBlocking(false);
                probe.connect(address);
            } catch (ConnectException e) {
                Files.delete(address.getPath());
            }
        }
    }
}
