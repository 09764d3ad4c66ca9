package io.muster.grpc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import io.muster.common.net.Deadline;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameSocketTest {
    @ParameterizedTest
    @CsvSource({
        "https://etcd.example.com, etcd.example.com, 443",
        "http://my_etcd, my_etcd, 80",
        "http://user:secret@my_etcd:2379, my_etcd, 2379",
        "https://[::1], ::1, 443",
        "http://[::1]:2379, ::1, 2379",
        "http://10.0.0.1:, 10.0.0.1, 80"
    })
    void portDefaultsToThatOfTheScheme(URI url, String host, int port) {
        assertEquals(InetSocketAddress.createUnresolved(host, port), FrameSocket.address(url));
    }

    @Test
    void silentAddressDoesNotHideTheNextOne() throws Exception {
        int port = Ports.free();
        List<Socket> queued = new ArrayList<>();
        try (ServerSocket silent = listen("127.0.0.1", port);
                ServerSocket next = listen("::1", port);
                V3Channel channel = V3Channel.plain("http://localhost:" + port, Duration.ofSeconds(1))) {
            fillBacklog(silent, queued);
            var _ = channel.connection().awaitReady(Deadline.in(Duration.ZERO));

            next.setSoTimeout(60_000);
            try (Socket accepted = next.accept()) {
                assertEquals('P', accepted.getInputStream().read());
            }
        } finally {
            for (Socket socket : queued) {
                socket.close();
            }
        }
    }

    private static ServerSocket listen(String address, int port) {
        try {
            return new ServerSocket(port, 1, InetAddress.ofLiteral(address));
        } catch (IOException e) {
            return abort("cannot listen on " + address + ": " + e);
        }
    }

    // Linux then drops further attempts to connect.
    private static void fillBacklog(ServerSocket server, List<Socket> queued) throws IOException {
        try {
            while (true) {
                queued.add(new Socket());
                queued.getLast().connect(server.getLocalSocketAddress(), 200);
            }
        } catch (SocketTimeoutException e) {
            // It is full.
        }
    }
}
