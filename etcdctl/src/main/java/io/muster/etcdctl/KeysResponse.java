package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.Reply;

/// The event in a member's response.
///
/// @param storeIndex the store index from the headers
record KeysResponse(Event event, long storeIndex) {
    /// Parses a response, which contains an event or an error.
    static Reply read(HttpResponse reply) throws CommandFailure {
        try {
            return EventJson.read(reply.body());
        } catch (MalformedBytesException e) {
            if (reply.status() == 413) {
                throw CommandFailure.error(
                        ExitCode.SERVER_ERROR, "the value is too large for the server; see its --max-request-bytes");
            }
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    "client: HTTP status " + reply.status()
                            + " without an answer of the v2 API; is the endpoint an etcd server, with --enable-v2=true?");
        }
    }

    /// Whether the response is that of a member that does not serve v2.
    static boolean isClosed(HttpResponse reply) {
        return reply.status() == 404 && !reply.text().contains("\"errorCode\"");
    }

    /// Whether a parsed response is the error with this code.
    static boolean isRefusal(Reply read, ErrorCode code) {
        return read instanceof Reply.Refused refused && refused.number() == code.number();
    }

    /// Sends a request, and returns its event. An error ends the command.
    static KeysResponse to(HttpRequest request, Cluster cluster) throws CommandFailure {
        try {
            HttpResponse reply = cluster.ask(request);
            return of(read(reply), reply);
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }

    /// The event of a parsed response. An error ends the command.
    static KeysResponse of(Reply read, HttpResponse reply) throws CommandFailure {
        if (read instanceof Reply.Refused refused) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    refused.number() + ": " + refused.message() + " (" + refused.cause() + ") ["
                            + Long.toUnsignedString(refused.index()) + "]");
        }
        return new KeysResponse(((Reply.Happened) read).event(), reply.index());
    }
}
