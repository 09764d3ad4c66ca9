package io.muster.bench.overload;

import io.muster.testing.WireClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/// A program that floods a discovery service until the end of its input, with requests that only this service
/// has. At the end it prints counts.
public final class SeekerFlood {
    // This many clients share an address, as behind a company's router.
    private static final int CLIENTS_PER_ADDRESS = 200;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final URI service;
    private final Kind kind;
    private final String token;
    private final LongAdder served = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder cut = new LongAdder();

    /// The kinds of requests.
    enum Kind {
        /// New tokens, one after the other.
        NEW_TOKENS,
        /// Watches at a token without registrations.
        WAITS
    }

    private SeekerFlood(URI service, Kind kind) throws IOException {
        this.service = service;
        this.kind = kind;
        try (WireClient caller = WireClient.from("127.4.0.1", service)) {
            this.token = BootstrapClients.newToken(caller);
        }
    }

    /// Runs the program.
    ///
    /// @param args the port, the kind and the number of clients
    public static void main(String[] args) throws IOException {
        SeekerFlood flood = new SeekerFlood(URI.create("http://127.0.0.1:" + args[0]), Kind.valueOf(args[1]));
        int clients = Integer.parseInt(args[2]);
        for (int i = 0; i < clients; i++) {
            String from = "127.1." + i / CLIENTS_PER_ADDRESS / 250 + "." + (1 + i / CLIENTS_PER_ADDRESS % 250);
            Thread.startVirtualThread(() -> flood.ask(from));
        }
        while (System.in.read() >= 0) {
            // The parent process writes nothing until the end.
        }
        System.out.println(flood.served + " served, " + flood.refused + " refused, " + flood.cut + " cut");
        // System.exit searches all jars for a logger, which can deadlock with virtual threads that load classes.
        Runtime.getRuntime().halt(0);
    }

    private void ask(String from) {
        while (true) {
            try (WireClient caller = WireClient.from(from, service)) {
                WireClient.Answer answer = once(caller);
                while (answer.ok()) {
                    served.increment();
                    answer = once(caller);
                }
                refused.increment();
            } catch (IOException e) {
                cut.increment();
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private WireClient.Answer once(WireClient caller) throws IOException {
        return switch (kind) {
            case NEW_TOKENS -> caller.exchange("GET", "/new");
            case WAITS -> {
                caller.removeTimeout();
                yield caller.exchange("GET", token + "?wait=true&recursive=true");
            }
        };
    }
}
