package io.muster.bench.overload;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// A [FloodProcess] of one user, whose clients write small values and repeat a refused request at once.
public final class NamedFlood {

    private final LongAdder served = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder cut = new LongAdder();
    private final AtomicInteger starting;

    private NamedFlood(int clients) {
        this.starting = new AtomicInteger(clients);
    }

    /// Prints an empty line when all clients have had a response, and counts at the end of its input.
    ///
    /// @param args the port, the `Authorization` header and the number of clients
    public static void main(String[] args) throws IOException {
        int clients = Integer.parseInt(args[2]);
        NamedFlood flood = new NamedFlood(clients);
        for (int i = 0; i < clients; i++) {
            byte[] request = ("PUT /v2/keys/flood/" + i + "?value=x HTTP/1.1\r\nHost: flood\r\nAuthorization: "
                            + args[1] + "\r\nContent-Length: 0\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);
            Thread.startVirtualThread(() -> flood.write(Integer.parseInt(args[0]), request));
        }
        while (System.in.read() >= 0) {
            // The parent process writes nothing until the end.
        }
        System.out.println(flood.served + " served, " + flood.refused + " refused, " + flood.cut + " cut");
        // See FloodProgram.
        Runtime.getRuntime().halt(0);
    }

    private void write(int port, byte[] request) {
        boolean started = false;
        while (true) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                var responses =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
                while (true) {
                    socket.getOutputStream().write(request);
                    (LargeValueClient.isTaken(responses) ? served : refused).increment();
                    if (!started && starting.decrementAndGet() == 0) {
                        System.out.println();
                    }
                    started = true;
                }
            } catch (IOException e) {
                cut.increment();
            }
        }
    }
}
