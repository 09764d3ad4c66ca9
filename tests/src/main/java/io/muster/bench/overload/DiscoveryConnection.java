package io.muster.bench.overload;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// One connection to a discovery service, from an address of its own. The service distinguishes clients by their
/// address.
final class DiscoveryConnection implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 60_000;

    private final Socket socket = new Socket();
    private final InputStream in;

    /// The answer to a request.
    record Answer(int status, String body) {
        boolean ok() {
            return status / 100 == 2;
        }

        /// @throws IllegalStateException when the answer is an error
        Answer required() {
            if (!ok()) {
                throw new IllegalStateException("answered " + this);
            }
            return this;
        }
    }

    /// @param from one of this machine's addresses, such as `127.0.1.7`
    DiscoveryConnection(URI service, String from) throws IOException {
        try {
            socket.bind(new InetSocketAddress(from, 0));
            socket.connect(new InetSocketAddress(InetAddress.getByName(service.getHost()), service.getPort()));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(PATIENCE_MILLIS);
            this.in = new BufferedInputStream(socket.getInputStream(), 1 << 10);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    Answer get(String path) throws IOException {
        send("GET", path, "", "");
        return answer();
    }

    /// Creates a token, and returns its path.
    String newToken() throws IOException {
        String url = get("/new?size=3").required().body();
        return url.substring(url.lastIndexOf('/'));
    }

    /// Sends a request that may wait for any time.
    Answer waitFor(String path) throws IOException {
        socket.setSoTimeout(0);
        return get(path);
    }

    /// @param value the plain value
    Answer put(String path, String value) throws IOException {
        send("PUT", path, "", "value=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
        return answer();
    }

    /// Sends a request without waiting for the answer.
    ///
    /// @param heads further header lines, each with its line end
    /// @param body empty for none
    void send(String method, String path, String heads, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        String framing = body.isEmpty()
                ? ""
                : "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + bytes.length + "\r\n";
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes((method + " " + path + " HTTP/1.1\r\nHost: bench\r\n" + heads + framing + "\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        request.writeBytes(bytes);
        request.writeTo(socket.getOutputStream());
    }

    /// The answer to the oldest open request; for a watch, its event.
    Answer answer() throws IOException {
        String status = line();
        long length = 0;
        boolean chunked = false;
        for (String line = line(); !line.isEmpty(); line = line()) {
            String header = line.toLowerCase(Locale.ROOT);
            if (header.startsWith("content-length:")) {
                length = Long.parseLong(header.substring(15).strip());
            }
            chunked |= header.startsWith("transfer-encoding:") && header.contains("chunked");
        }
        return new Answer(Integer.parseInt(status.substring(9, 12)), chunked ? chunks() : text((int) length));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private String chunks() throws IOException {
        StringBuilder body = new StringBuilder();
        while (true) {
            int length = Integer.parseInt(line(), 16);
            body.append(text(length));
            line();
            if (length == 0) {
                return body.toString();
            }
        }
    }

    private String text(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("disconnected during an answer");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new IOException("hung up on");
            }
            line.append((char) c);
        }
        return line.toString().stripTrailing();
    }
}
