package io.muster.client.socket;

import io.muster.common.net.Deadline;
import io.muster.common.net.TcpDialer;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 request and its response, over a connection of their own.
///
/// `HttpURLConnection` silently repeats a request when its first connection breaks, which could apply a change
/// twice. Loading it also takes longer than this whole exchange.
public final class HttpExchange implements AutoCloseable {
    private final Connection connection;
    private final InputStream in;
    private final byte[] buffer = new byte[8192];
    private int position;
    private int limit;
    private Deadline deadline = Deadline.NONE;
    private @Nullable OutputStream download;

    public HttpExchange(Connection connection) throws IOException {
        this.connection = connection;
        this.in = connection.in();
    }

    /// Sends the body of a response with status 200 to this stream, and leaves it out of the response.
    public void downloadTo(OutputStream target) {
        download = target;
    }

    /// Sends the request and reads the response.
    ///
    /// @param host the source of the response
    /// @param headBefore the deadline for the first byte
    /// @param allBefore the deadline for the complete response
    /// @throws SocketTimeoutException when a deadline passes
    public HttpResponse run(String host, byte[] request, Deadline headBefore, Deadline allBefore) throws IOException {
        deadline = headBefore.earlier(allBefore);
        write(request);
        if (!fill()) {
            throw new EOFException("EOF");
        }
        if (buffer[0] == TcpDialer.TLS_ALERT) {
            throw new IOException(TcpDialer.TLS_EXPECTED);
        }
        int status = readStatus();
        Map<String, String> headers = readHeaders();
        while (status / 100 == 1) {
            status = readStatus();
            headers = readHeaders();
        }
        deadline = allBefore;
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (status != 204 && status != 304) {
            readBody(headers, status == 200 && download != null ? download : body);
        }
        return new HttpResponse(host, status, headers, body.toByteArray());
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    private void write(byte[] request) throws IOException {
        try {
            connection.out().write(request);
            connection.out().flush();
        } catch (SocketException e) {
            // A server that has rejected the certificate has left an alert, which says more than a broken pipe.
            var _ = fill();
            throw e;
        }
    }

    private int readStatus() throws IOException {
        String line = readLine();
        String[] words = line.split(" ", 3);
        if (words.length < 2 || !words[0].startsWith("HTTP/1.")) {
            throw new ProtocolException("malformed HTTP response \"" + line + "\"");
        }
        return (int) number(words[1], 10, 999);
    }

    private Map<String, String> readHeaders() throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
        }
        return headers;
    }

    private void readBody(Map<String, String> headers, OutputStream body) throws IOException {
        if (headers.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
            for (long size = chunkSize(); size > 0; size = chunkSize()) {
                readInto(body, size);
                readLine();
            }
            readHeaders();
        } else if (headers.containsKey("content-length")) {
            readInto(body, number(headers.getOrDefault("content-length", ""), 10));
        } else {
            while (position < limit || fill()) {
                body.write(buffer, position, limit - position);
                position = limit;
            }
        }
    }

    private long chunkSize() throws IOException {
        return number(readLine().split(";", 2)[0].strip(), 16);
    }

    private void readInto(OutputStream body, long size) throws IOException {
        long left = size;
        while (left > 0) {
            if (position == limit && !fill()) {
                throw new EOFException("unexpected EOF");
            }
            int taken = (int) Math.min(left, limit - position);
            body.write(buffer, position, taken);
            position += taken;
            left -= taken;
        }
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (true) {
            if (position == limit && !fill()) {
                throw new EOFException(line.size() == 0 ? "EOF" : "unexpected EOF");
            }
            byte next = buffer[position++];
            if (next == '\n') {
                String text = line.toString(StandardCharsets.UTF_8);
                return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
            }
            line.write(next);
        }
    }

    private boolean fill() throws IOException {
        connection.limitReads(deadline.millisLeft());
        position = 0;
        limit = Math.max(0, in.read(buffer));
        return limit > 0;
    }

    private static long number(String text, int radix) throws IOException {
        return number(text, radix, Long.MAX_VALUE);
    }

    private static long number(String text, int radix, long max) throws IOException {
        try {
            long number = Long.parseUnsignedLong(text, radix);
            if (Long.compareUnsigned(number, max) > 0) {
                throw new ProtocolException("malformed HTTP response: " + text + " is too large");
            }
            return number;
        } catch (NumberFormatException e) {
            throw new ProtocolException("malformed HTTP response: \"" + text + "\" is no number");
        }
    }
}
