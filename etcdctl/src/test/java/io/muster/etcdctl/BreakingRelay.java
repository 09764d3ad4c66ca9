package io.muster.etcdctl;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A TCP relay to a member that drops all responses once a request has contained a certain text.
final class BreakingRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final String trigger;
    private volatile boolean muted;

    BreakingRelay(String memberUrl, String trigger) throws IOException {
        this.trigger = trigger;
        Thread.startVirtualThread(() -> accept(URI.create(memberUrl).getPort()));
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    void mute() {
        muted = true;
    }

    boolean isMuted() {
        return muted;
    }

    void breakConnections() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        breakConnections();
    }

    private void accept(int port) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket member = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.addAll(List.of(client, member));
                Thread.startVirtualThread(() -> copy(client, member, true));
                Thread.startVirtualThread(() -> copy(member, client, false));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void copy(Socket from, Socket to, boolean requests) {
        StringBuilder seen = new StringBuilder();
        byte[] buffer = new byte[8192];
        try {
            for (int n = from.getInputStream().read(buffer);
                    n >= 0;
                    n = from.getInputStream().read(buffer)) {
                if (requests
                        && seen.append(new String(buffer, 0, n, StandardCharsets.ISO_8859_1))
                                        .indexOf(trigger)
                                >= 0) {
                    mute();
                }
                if (requests || !muted) {
                    to.getOutputStream().write(buffer, 0, n);
                }
            }
        } catch (IOException e) {
            // closed
        }
    }
}
