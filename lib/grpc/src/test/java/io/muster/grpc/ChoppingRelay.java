package io.muster.grpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// Forwards one TCP connection in writes of random sizes, and can stop reading from both sides.
final class ChoppingRelay implements AutoCloseable {
    private final ServerSocket listener;
    private final Socket server = new Socket();
    private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

    ChoppingRelay(InetSocketAddress target, long seed) throws IOException {
        listener = new ServerSocket(0, 1, target.getAddress());
        server.setReceiveBufferSize(TestPort.SOCKET_BYTES);
        server.connect(target);
        Thread.ofVirtual().start(() -> {
            try (Socket client = listener.accept()) {
                Thread.ofVirtual().start(() -> forward(server, client, new Random(seed)));
                forward(client, server, new Random(~seed));
            } catch (IOException e) {
                // closed before a client connected
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    void stall() {
        resumed = new CompletableFuture<>();
    }

    void resume() {
        resumed.complete(true);
    }

    @Override
    public void close() throws IOException {
        resume();
        listener.close();
        server.close();
    }

    private void forward(Socket from, Socket to, Random random) {
        byte[] buffer = new byte[1 << 15];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            int count;
            while ((count = from.getInputStream().read(buffer, 0, 1 + random.nextInt(1 << random.nextInt(16)))) > 0) {
                resumed.join();
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            // the other direction has ended
        }
    }
}
