package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MessageJson;
import java.util.Optional;

/// The client of the APIs for members, users and roles. Each error is one line in the server's words, with exit
/// code 1.
record AdminClient(Cluster cluster) {
    /// A parser of response bodies.
    interface Reader<T> {
        /// Parses a body.
        ///
        /// @throws MalformedBytesException when the body is malformed
        T read(byte[] body);
    }

    /// Sends a request, and checks that it succeeds.
    HttpResponse ask(HttpRequest request) throws CommandFailure {
        return accepted(request);
    }

    /// Sends a request, and parses the answer.
    <T> T ask(HttpRequest request, Reader<T> reader) throws CommandFailure {
        HttpResponse reply = accepted(request);
        try {
            return reader.read(reply.body());
        } catch (MalformedBytesException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "unreadable answer to " + request.method() + " " + request.target() + ": " + e.getMessage());
        }
    }

    /// Whether the server knows this path.
    boolean exists(String target) throws CommandFailure {
        HttpResponse reply = reply(HttpRequest.get(target));
        return reply.status() != 404 && accepted(reply).status() == 200;
    }

    private HttpResponse accepted(HttpRequest request) throws CommandFailure {
        return accepted(reply(request));
    }

    private static HttpResponse accepted(HttpResponse reply) throws CommandFailure {
        if (reply.status() / 100 != 2) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    MessageJson.read(reply.body()).orElse("unexpected HTTP status " + reply.status()));
        }
        return reply;
    }

    private HttpResponse reply(HttpRequest request) throws CommandFailure {
        try {
            return cluster.ask(request);
        } catch (ClusterUnavailable e) {
            // A rejected membership change has the status 500, as in etcd.
            HttpResponse refusal = e.serverError();
            throw Optional.ofNullable(refusal)
                    .flatMap(response -> MessageJson.read(response.body()))
                    .filter(message -> message.startsWith("etcdserver: unhealthy cluster"))
                    .map(message -> new CommandFailure(ExitCode.BAD_ARGUMENTS, message))
                    .orElseGet(e::asSingleLine);
        }
    }
}
