package io.muster.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Free loopback ports that no other test receives, in this JVM or another.
///
/// A JVM leases a block of ports by listening on the block's first port until it exits. The blocks lie below the
/// ephemeral range, so an outgoing connection cannot take a port before its server binds it.
public final class Ports {
    // Above the default ports of the programs, below those of the container example (23791 to 23793).
    private static final int LOWEST = 10_000;
    private static final int BLOCK_SIZE = 100;
    private static final int BLOCKS = 137;

    /// The newest lease is last. An unreachable socket would be closed by the garbage collector.
    private static final Deque<ServerSocket> LEASES = new ArrayDeque<>();

    private static int next;

    private Ports() {}

    /// One free port.
    public static int free() {
        return free(1);
    }

    /// The first of `count` consecutive free ports.
    public static synchronized int free(int count) {
        if (count < 1 || count >= BLOCK_SIZE) {
            throw new IllegalArgumentException("cannot reserve " + count + " ports: ask for 1 to " + (BLOCK_SIZE - 1));
        }
        while (true) {
            if (LEASES.isEmpty() || next + count > LEASES.getLast().getLocalPort() + BLOCK_SIZE) {
                LEASES.addLast(lease());
                next = LEASES.getLast().getLocalPort() + 1;
            }
            int first = next;
            next += count;
            if (IntStream.range(first, next).allMatch(Ports::isFree)) {
                return first;
            }
        }
    }

    /// Whether the port is free now.
    public static boolean isFree(int port) {
        try {
            listen(port).close();
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check port " + port, e);
        }
    }

    private static ServerSocket lease() {
        // A random start makes it unlikely to inherit the block of a JVM whose child processes are still exiting.
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        BindException last = null;
        for (int i = 0; i < BLOCKS; i++) {
            int port = LOWEST + (start + i) % BLOCKS * BLOCK_SIZE;
            try {
                return listen(port);
            } catch (BindException e) {
                last = e;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot listen on port " + port, e);
            }
        }
        throw new IllegalStateException("all " + BLOCKS + " port blocks are leased: stop other test runs", last);
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
