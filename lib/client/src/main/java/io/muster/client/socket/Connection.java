package io.muster.client.socket;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// An open connection to a server.
public interface Connection extends Closeable {
    InputStream in() throws IOException;

    OutputStream out() throws IOException;

    /// Sets the longest time for a read, after which it throws `SocketTimeoutException`.
    ///
    /// @param millis 0 for no limit
    void limitReads(int millis) throws IOException;

    /// The connection of a TCP or TLS socket.
    static Connection of(Socket socket) {
        return new Connection() {
            @Override
            public InputStream in() throws IOException {
                return socket.getInputStream();
            }

            @Override
            public OutputStream out() throws IOException {
                return socket.getOutputStream();
            }

            @Override
            public void limitReads(int millis) throws IOException {
                socket.setSoTimeout(millis);
            }

            @Override
            public void close() throws IOException {
                socket.close();
            }
        };
    }
}
