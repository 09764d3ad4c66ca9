package io.muster.bench.felt;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// Clients with TLS that share this process. They agree with the server on X25519, as most clients do; `wrk` asks for
/// what the OpenSSL of this machine prefers, and that may cost a server several times as much.
final class TlsClients {
    private static final String LENGTH = "Content-Length:";

    private final SSLContext tls;
    private final URI server;
    private final byte[] request;

    /// @param certificate the file with the server's certificate
    TlsClients(Path certificate, URI server, String path) {
        this.server = server;
        this.request = ("GET " + path + " HTTP/1.1\r\nHost: " + server.getAuthority() + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        try (InputStream pem = Files.newInputStream(certificate)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            this.tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot trust " + certificate, e);
        }
    }

    /// Lets each client connect anew for each request, and returns how many did so a second.
    double connectionsPerSecond(int clients, Duration length) {
        return together(clients, length, end -> {
                            List<Long> times = new ArrayList<>();
                            while (System.nanoTime() < end) {
                                long begun = System.nanoTime();
                                try (Connection connection = connect()) {
                                    connection.ask(request);
                                    // the next one is no resumption of this one
                                    connection.socket().getSession().invalidate();
                                }
                                times.add(System.nanoTime() - begun);
                            }
                            return times;
                        })
                        .size()
                / (length.toNanos() / 1e9);
    }

    /// Lets clients that are connected send one request after the other, and returns the 99th percentile of their
    /// waits.
    double p99Millis(int clients, Duration length) {
        List<Long> times = together(clients, length, end -> {
            try (Connection connection = connect()) {
                connection.ask(request);
                // only what begins when all are connected counts
                long counted = end - length.toNanos() / 2;
                List<Long> waits = new ArrayList<>();
                for (long begun = System.nanoTime(); begun < end; begun = System.nanoTime()) {
                    connection.ask(request);
                    if (begun > counted) {
                        waits.add(System.nanoTime() - begun);
                    }
                }
                return waits;
            }
        });
        return times.stream()
                        .sorted()
                        .skip(times.size() * 99L / 100)
                        .findFirst()
                        .orElseThrow()
                / 1e6;
    }

    private interface Client {
        /// @param end when to stop, by [System#nanoTime]
        List<Long> run(long end) throws IOException;
    }

    private static List<Long> together(int clients, Duration length, Client client) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long end = System.nanoTime() + length.toNanos();
            List<Future<List<Long>>> running = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                running.add(threads.submit(() -> client.run(end)));
            }
            List<Long> times = new ArrayList<>();
            for (Future<List<Long>> each : running) {
                times.addAll(each.get());
            }
            return times;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client with TLS failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Connection connect() throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(server.getHost(), server.getPort());
        socket.setTcpNoDelay(true);
        return new Connection(socket, new BufferedInputStream(socket.getInputStream()));
    }

    private record Connection(SSLSocket socket, BufferedInputStream in) implements AutoCloseable {
        // Servers send small answers with their length.
        void ask(byte[] request) throws IOException {
            socket.getOutputStream().write(request);
            long length = 0;
            for (String line = line(); !line.isEmpty(); line = line()) {
                if (line.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
                    length = Long.parseLong(line.substring(LENGTH.length()).strip());
                }
            }
            in.skipNBytes(length);
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next != '\n'; next = in.read()) {
                if (next < 0) {
                    throw new EOFException("the server closed the connection");
                }
                line.append((char) next);
            }
            return line.toString().stripTrailing();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
