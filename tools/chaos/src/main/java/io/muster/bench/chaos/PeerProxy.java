package io.muster.bench.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A proxy in front of every member's peer port. It forwards, delays or stops messages between members.
///
/// The first bytes of a connection identify its sender. A peer link begins with a magic number of eight bytes
/// and the format in four. The ids of the cluster, the sender and the receiver follow in eight bytes each. Other
/// connections pass unchanged. A cut link keeps its bytes until the cut ends, like TCP over a lossy network. New
/// connections during a cut wait completely. Each direction of a connection has a virtual thread.
final class PeerProxy implements AutoCloseable {
    private static final long MAGIC = 0x4d55_5354_4552_0d0aL;
    private static final int SENDER_AT = 20;
    private static final int HELLO_BYTES = 36;
    private static final int CHUNK = 64 << 10;
    private static final int CONNECT_MILLIS = 2_000;
    private static final int NOBODY = -1;

    private final Map<Long, Integer> numbersById = new ConcurrentHashMap<>();
    private final Map<Integer, Long> delaysMillis = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> rates = new ConcurrentHashMap<>();
    private final Set<Link> cuts = ConcurrentHashMap.newKeySet();
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
    private final Object mended = new Object();

    /// Listens for connections to one member.
    void listen(int to, InetSocketAddress at, InetSocketAddress target) throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(at);
        open.add(listener);
        Thread.startVirtualThread(() -> accept(listener, to, target));
    }

    /// Sets the ids of the members. Without them, links cannot be identified.
    void know(Map<Long, Integer> numbers) {
        numbersById.putAll(numbers);
    }

    /// Delays all traffic of a member.
    void delay(int member, long millis) {
        delaysMillis.put(member, millis);
    }

    /// Limits the rate of each connection to a member.
    void throttle(int member, int bytesPerSecond) {
        rates.put(member, bytesPerSecond);
    }

    void cut(List<Link> links) {
        cuts.addAll(links);
    }

    /// Ends every delay, limit and cut.
    void heal() {
        delaysMillis.clear();
        rates.clear();
        synchronized (mended) {
            cuts.clear();
            mended.notifyAll();
        }
    }

    @Override
    public void close() {
        heal();
        open.forEach(PeerProxy::closeQuietly);
    }

    private void accept(ServerSocket listener, int to, InetSocketAddress target) {
        while (!listener.isClosed()) {
            try {
                Socket incoming = listener.accept();
                Thread.startVirtualThread(() -> serve(incoming, to, target));
            } catch (IOException e) {
                // The socket is closed, or a connection was lost before it was accepted.
            }
        }
    }

    private void serve(Socket incoming, int to, InetSocketAddress target) {
        Socket outgoing = new Socket();
        open.add(incoming);
        open.add(outgoing);
        try {
            incoming.setTcpNoDelay(true);
            byte[] start = incoming.getInputStream().readNBytes(HELLO_BYTES);
            Link link = new Link(sender(start), to);
            hold(link);
            outgoing.connect(target, CONNECT_MILLIS);
            outgoing.setTcpNoDelay(true);
            outgoing.getOutputStream().write(start);
            Thread back = Thread.startVirtualThread(() -> pump(outgoing, incoming, link));
            pump(incoming, outgoing, link);
            back.join();
        } catch (IOException e) {
            // The member is stopping. The other side gets a closed connection.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeQuietly(incoming);
            closeQuietly(outgoing);
            open.remove(incoming);
            open.remove(outgoing);
        }
    }

    private int sender(byte[] start) {
        ByteBuffer hello = ByteBuffer.wrap(start);
        boolean introduces = start.length == HELLO_BYTES && hello.getLong(0) == MAGIC;
        return introduces ? numbersById.getOrDefault(hello.getLong(SENDER_AT), NOBODY) : NOBODY;
    }

    private void pump(Socket from, Socket to, Link link) {
        byte[] chunk = new byte[CHUNK];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                hold(link);
                Integer rate = rates.get(link.to());
                if (rate != null) {
                    Thread.sleep(Duration.ofSeconds(count).dividedBy(rate));
                }
                out.write(chunk, 0, count);
            }
        } catch (IOException e) {
            // One side has closed the connection, so the other side closes, too.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private void hold(Link link) throws InterruptedException {
        long millis = Math.max(delaysMillis.getOrDefault(link.from(), 0L), delaysMillis.getOrDefault(link.to(), 0L));
        if (millis > 0) {
            Thread.sleep(millis);
        }
        synchronized (mended) {
            while (cuts.contains(link)) {
                mended.wait();
            }
        }
    }

    private static void closeQuietly(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            // No data is lost with it.
        }
    }
}
