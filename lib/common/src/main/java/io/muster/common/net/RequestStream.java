package io.muster.common.net;

import io.muster.common.admission.ConnectionShares;
import java.util.List;

/// An HTTP/2 stream that carries an ordinary request instead of a gRPC call. It connects the module that reads the
/// frames with the module that serves routes. No method blocks, and each may be called on any thread.
public interface RequestStream {
    /// Sends the head of the response, or of an interim one.
    void sendHead(int status, List<Field> fields);

    /// Sends a part of the response's body.
    ///
    /// @param last whether it ends the response
    /// @param sent runs when the socket has accepted the part, or the stream has closed
    void sendBody(byte[] part, boolean last, Runnable sent);

    /// Lets the client send this many more bytes of its body.
    void consumed(int bytes);

    /// Closes the stream with an error, unless it is closed already.
    void reset();

    /// A header, with one character for each byte.
    record Field(String name, String value) {}

    /// The head of a request, unchecked.
    ///
    /// @param fields including the pseudo-headers
    /// @param last whether the request has no body
    record Head(List<Field> fields, boolean last) {}

    /// Serves the requests of one connection. Its methods and its receivers' run on the connection's thread.
    interface Server {
        /// For a connection without routes. It resets every request.
        Server NONE = (_, stream) -> {
            stream.reset();
            return new Receiver() {
                @Override
                public void receive(byte[] part, boolean last) {}

                @Override
                public void closed() {}
            };
        };

        Receiver open(Head head, RequestStream stream);

        /// The shares of the connection, against which its gRPC calls count too. Called once.
        default ConnectionShares shares() {
            return ConnectionShares.create();
        }

        /// Whether gRPC calls are ordinary requests too, because the address serves no gRPC.
        default boolean takesGrpc() {
            return false;
        }
    }

    /// The server's side of one stream.
    interface Receiver {
        /// Takes a part of the request's body, and reports it as [RequestStream#consumed] later.
        void receive(byte[] part, boolean last);

        /// Called once, after both sides have ended, a reset, or the end of the connection.
        void closed();
    }
}
