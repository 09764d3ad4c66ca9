package io.muster.bench.overload;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// A client that writes one large but allowed value after the other.
final class LargeValueClient {
    private static final int VALUE_BYTES = 1_000_000;
    private static final int KEYS = 8;

    private LargeValueClient() {}

    /// Writes until the server rejects a value.
    ///
    /// @param number the client's number; all clients with an even one write to the same key
    static void write(Socket socket, InputStream in, int number) throws IOException {
        BufferedReader answers = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
        byte[] form = ("value=" + "x".repeat(VALUE_BYTES)).getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; ; i++) {
            String key = number % 2 == 0 ? "one" : number + "/" + i % KEYS;
            socket.getOutputStream()
                    .write(("PUT /v2/keys/flood/large/" + key + " HTTP/1.1\r\nHost: flood\r\n"
                                    + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: "
                                    + form.length + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(form);
            if (!isTaken(answers)) {
                return;
            }
        }
    }

    /// Reads a response, and tells whether it is a success.
    static boolean isTaken(BufferedReader answers) throws IOException {
        String status = answers.readLine();
        if (status == null) {
            throw new IOException("hung up on");
        }
        long length = 0;
        boolean chunked = false;
        for (String line = answers.readLine(); line != null && !line.isEmpty(); line = answers.readLine()) {
            String field = line.toLowerCase(Locale.ROOT);
            if (field.startsWith("content-length: ")) {
                length = Long.parseLong(field.substring(16));
            }
            chunked |= field.startsWith("transfer-encoding: chunked");
        }
        passOver(answers, length);
        while (chunked) {
            long size = Long.parseLong(answers.readLine(), 16);
            passOver(answers, size + 2);
            chunked = size > 0;
        }
        return status.startsWith("HTTP/1.1 2");
    }

    private static void passOver(BufferedReader answers, long count) throws IOException {
        for (long left = count; left > 0; ) {
            long skipped = answers.skip(left);
            if (skipped == 0) {
                throw new IOException("hung up on");
            }
            left -= skipped;
        }
    }
}
