package io.muster.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One HTTP/1 connection that sends exactly the given bytes, even malformed requests, which client libraries reject.
public final class WireClient implements AutoCloseable {
    private static final Map<String, String> FORM = Map.of("Content-Type", "application/x-www-form-urlencoded");

    /// Small, because a flood has thousands of clients.
    private static final int BUFFER_BYTES = 1 << 10;

    private final Socket socket = new Socket();
    private final Input in;

    /// The status line and header lines of a response.
    public record Head(String version, int status, List<String> lines) {
        /// The first value of a header, whose name may have any case.
        public Optional<String> header(String name) {
            for (String line : lines) {
                if (line.startsWith(":", name.length()) && line.regionMatches(true, 0, name, 0, name.length())) {
                    return Optional.of(line.substring(name.length() + 1).strip());
                }
            }
            return Optional.empty();
        }

        public boolean isChunked() {
            return header("Transfer-Encoding").filter("chunked"::equals).isPresent();
        }

        /// Whether the connection can carry another request after this response to a request with that method.
        public boolean keepsAlive(String method) {
            return !version.equals("HTTP/1.0")
                    && header("Connection").filter("close"::equalsIgnoreCase).isEmpty()
                    && (!hasBody(method)
                            || isChunked()
                            || header("Content-Length").isPresent());
        }

        private boolean hasBody(String method) {
            return !method.equals("HEAD") && status >= 200 && status != 204 && status != 304;
        }
    }

    /// A whole response.
    public record Answer(Head head, String body) {
        public int status() {
            return head.status();
        }

        public boolean ok() {
            return status() / 100 == 2;
        }

        /// Returns this response.
        ///
        /// @throws IllegalStateException unless its status is 2xx
        public Answer required() {
            if (!ok()) {
                throw new IllegalStateException("status " + status() + ": " + body);
            }
            return this;
        }
    }

    /// Configures a socket before it connects.
    public interface Setup {
        void apply(Socket socket) throws IOException;
    }

    public WireClient(URI server) throws IOException {
        this(server, Duration.ofSeconds(10), _ -> {});
    }

    /// Connects, with a timeout that also applies to each read.
    public WireClient(URI server, Duration timeout, Setup setup) throws IOException {
        try {
            setup.apply(socket);
            socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), (int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            in = new Input(socket.getInputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Connects from a local address such as `127.0.1.7`, for servers that have limits per address.
    public static WireClient from(String address, URI server) throws IOException {
        return new WireClient(server, Duration.ofMinutes(1), socket -> socket.bind(new InetSocketAddress(address, 0)));
    }

    /// The port at this end.
    public int port() {
        return socket.getLocalPort();
    }

    /// Lets reads wait forever, as a watch needs.
    public void removeTimeout() throws IOException {
        socket.setSoTimeout(0);
    }

    /// A whole request, with `Host` and `Content-Length` added.
    public static byte[] request(String method, String target, Map<String, String> headers, byte[] body) {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: muster.example:1234\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        if (body.length > 0 || method.equals("PUT") || method.equals("POST")) {
            head.append("Content-Length: " + body.length + "\r\n");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(head.append("\r\n").toString().getBytes(UTF_8));
        bytes.writeBytes(body);
        return bytes.toByteArray();
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /// Sends one byte for each character.
    public void send(String bytes) throws IOException {
        send(bytes.getBytes(ISO_8859_1));
    }

    /// Like [#send(String)], but returns false if the server has closed the connection.
    public boolean trySend(String bytes) {
        try {
            send(bytes);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// Sends a GET without waiting for the response.
    public void sendGet(String target, Map<String, String> headers) throws IOException {
        send(request("GET", target, headers, new byte[0]));
    }

    public Answer exchange(String method, String target) throws IOException {
        send(request(method, target, Map.of(), new byte[0]));
        return answer(method);
    }

    public Answer exchange(String method, String target, String form) throws IOException {
        send(request(method, target, FORM, form.getBytes(UTF_8)));
        return answer(method);
    }

    /// Reads a whole response to a request with that method.
    public Answer answer(String method) throws IOException {
        Head head = head();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        copyBody(method, head, body);
        return new Answer(head, body.toString(UTF_8));
    }

    /// Reads the head of the next response, skipping a `100 Continue`.
    public Head head() throws IOException {
        Head head = anyHead();
        return head.status() == 100 ? anyHead() : head;
    }

    /// Reads the next head, which may be a `100 Continue`.
    public Head anyHead() throws IOException {
        String first = in.line();
        String[] words = first.split(" ", 3);
        if (words.length < 2 || !words[0].startsWith("HTTP/1.") || !isStatus(words[1])) {
            throw new IOException("malformed status line: " + first);
        }
        List<String> lines = new ArrayList<>();
        for (String line = in.line(); !line.isEmpty(); line = in.line()) {
            if (line.indexOf(':') < 0) {
                throw new IOException("malformed header: " + line);
            }
            lines.add(line);
        }
        return new Head(words[0], Integer.parseInt(words[1]), lines);
    }

    /// Copies the body that follows a head, as it arrives.
    ///
    /// @throws EOFException if the body is incomplete
    public void copyBody(String method, Head head, OutputStream to) throws IOException {
        if (!head.hasBody(method)) {
            return;
        }
        Optional<String> length = head.header("Content-Length");
        if (head.isChunked()) {
            while (copyChunk(to)) {}
        } else if (length.isPresent()) {
            copy(Long.parseLong(length.get()), to);
        } else {
            in.transferTo(to);
        }
    }

    /// The next part of a chunked body; empty at its end.
    public Optional<String> chunk() throws IOException {
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        return copyChunk(part) ? Optional.of(part.toString(UTF_8)) : Optional.empty();
    }

    /// The unparsed rest of what the server sends.
    public InputStream input() {
        return in;
    }

    /// Whether something to read, or the end, arrives within that time.
    public boolean hears(Duration time) throws IOException {
        int timeout = socket.getSoTimeout();
        socket.setSoTimeout((int) time.toMillis());
        in.mark(1);
        try {
            if (in.read() >= 0) {
                in.reset();
            }
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } finally {
            socket.setSoTimeout(timeout);
        }
    }

    /// Waits until the server closes the connection; false if it sends a byte instead.
    public boolean isHungUpOn() throws IOException {
        return in.read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private static boolean isStatus(String word) {
        return word.length() == 3 && word.chars().allMatch(Character::isDigit);
    }

    /// Returns false after the last chunk and its trailers.
    private boolean copyChunk(OutputStream to) throws IOException {
        long size = Long.parseLong(in.line().split(";", 2)[0].strip(), 16);
        copy(size, to);
        String end = in.line();
        while (size == 0 && !end.isEmpty()) {
            end = in.line();
        }
        return size > 0;
    }

    private void copy(long count, OutputStream to) throws IOException {
        byte[] buffer = new byte[(int) Math.min(count, 1 << 16)];
        for (long left = count; left > 0; ) {
            int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException("the server closed the connection within a body");
            }
            to.write(buffer, 0, read);
            left -= read;
        }
    }

    /// Finds line ends in the buffer, because reading byte by byte takes a lock each time.
    private static final class Input extends BufferedInputStream {
        Input(InputStream socket) {
            super(socket, BUFFER_BYTES);
        }

        String line() throws IOException {
            String line = "";
            while (true) {
                int start = pos;
                while (pos < count && buf[pos] != '\r' && buf[pos] != '\n') {
                    pos++;
                }
                line = line.concat(new String(buf, start, pos - start, ISO_8859_1));
                int next = read();
                if (next == '\n') {
                    return line;
                } else if (next < 0) {
                    throw new EOFException("the server closed the connection after '" + line + "'");
                } else if (next != '\r') {
                    line += (char) next;
                }
            }
        }
    }
}
