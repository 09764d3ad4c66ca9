package io.muster.etcdctl;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A TCP proxy that forwards gRPC and HTTP, but fails each request for v2's list of members.
final class MemberListFault implements AutoCloseable {
    private static final byte[] REQUEST = "GET /v2/members".getBytes(StandardCharsets.UTF_8);
    private static final byte[] RESPONSE =
            "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.UTF_8);

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int memberPort;

    MemberListFault(String memberUrl) throws IOException {
        memberPort = URI.create(memberUrl).getPort();
        Thread.startVirtualThread(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void serve(Socket client) {
        try (client;
                Socket member = new Socket(InetAddress.getLoopbackAddress(), memberPort)) {
            byte[] start = client.getInputStream().readNBytes(REQUEST.length);
            if (Arrays.equals(start, REQUEST)) {
                client.getOutputStream().write(RESPONSE);
                var _ = client.getInputStream().readAllBytes();
                return;
            }
            member.getOutputStream().write(start);
            Thread.startVirtualThread(() -> copy(member, client));
            copy(client, member);
        } catch (IOException e) {
            // the client has left
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // one side has left
        }
    }
}
