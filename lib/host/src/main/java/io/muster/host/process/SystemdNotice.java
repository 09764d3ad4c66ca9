package io.muster.host.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.muster.common.os.CLibrary;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The notices to systemd for units with `Type=notify`: sd_notify(3).
///
/// Java has no datagram sockets with a path as address, so this calls the C library.
public final class SystemdNotice {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotice.class);
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int NO_FLAGS = 0;
    private static final int PATH_BYTES_MAX = 108;

    private SystemdNotice() {}

    /// Reports that the server listens. The cluster may still be incomplete.
    public static void ready() {
        tell("READY=1");
    }

    /// Reports that the server is about to end.
    public static void stopping() {
        tell("STOPPING=1");
    }

    /// Sets the line that `systemctl status` shows. A failure is not logged, as [#ready] logs it.
    public static void status(String line) {
        boolean _ = isHeard() && send("STATUS=" + line, socket());
    }

    /// Whether systemd expects notices.
    public static boolean isHeard() {
        return !socket().isEmpty();
    }

    private static String socket() {
        return System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    }

    private static void tell(String state) {
        String socket = socket();
        if (isHeard() && !send(state, socket)) {
            LOG.warn(
                    "cannot send {} to systemd: nothing listens at NOTIFY_SOCKET={}; unset it if no unit waits for it",
                    state,
                    socket);
        }
    }

    private static boolean send(String text, String socket) {
        byte[] address = address(socket);
        byte[] message = text.getBytes(StandardCharsets.UTF_8);
        if (address.length > Short.BYTES + PATH_BYTES_MAX) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) CLibrary.function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                    .invokeExact(AF_UNIX, SOCK_DGRAM, NO_FLAGS);
            if (descriptor < 0) {
                return false;
            }
            MemorySegment to = arena.allocateFrom(JAVA_BYTE, address);
            MemorySegment content = arena.allocateFrom(JAVA_BYTE, message);
            long sent = (long)
                    CLibrary.function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT)
                            .invokeExact(descriptor, content, (long) message.length, NO_FLAGS, to, address.length);
            int _ = (int) CLibrary.function("close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
            return sent == message.length;
        } catch (Throwable e) {
            throw new IllegalStateException("the C library cannot be called", e);
        }
    }

    /// The address in the C library's format: the family, then the path. A path that begins with `@` is an
    /// abstract address, which a zero byte marks.
    private static byte[] address(String socket) {
        byte[] path = socket.getBytes(StandardCharsets.UTF_8);
        if (path[0] == '@') {
            path[0] = 0;
        }
        return ByteBuffer.allocate(Short.BYTES + path.length)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(path)
                .array();
    }
}
