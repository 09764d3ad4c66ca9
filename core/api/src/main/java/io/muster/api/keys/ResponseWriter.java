package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.common.admission.Budget;
import io.muster.consensus.RaftStatus;
import io.muster.http.server.PortUsage;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.wire.EventJson;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The writer of responses. It sets all headers that etcd sends.
final class ResponseWriter {
    private static final HttpField JSON = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/json");
    private static final int SHORT_CAUSE_CHARS = 1_000;

    private final HttpField clusterId;
    private final Supplier<RaftStatus> raft;
    private final Supplier<Dialect> dialect;
    private final PortUsage usage;
    private final HeldValues values;

    /// @param raft called once per response, from any thread
    ResponseWriter(
            long clusterId, Supplier<RaftStatus> raft, Supplier<Dialect> dialect, PortUsage usage, HeldValues values) {
        this.values = values;
        this.usage = usage;
        this.clusterId = new PreEncodedHttpField("X-Etcd-Cluster-Id", Long.toHexString(clusterId));
        this.raft = raft;
        this.dialect = dialect;
    }

    /// A way to send an outcome.
    interface Answer {
        void write(Outcome outcome, Response response, Callback callback);
    }

    /// Sends an event or a failure.
    void outcome(Outcome outcome, Response response, Callback callback) {
        if (outcome instanceof Event event && LargeResponse.isLarge(event)) {
            head(event, response);
            LargeResponse.send(event, dialect.get(), usage, values, response, callback);
        } else {
            write(outcome, dialect.get().body(outcome), response, callback);
        }
    }

    /// Sends a failure, or only the action of an event.
    void quietOutcome(Outcome outcome, Response response, Callback callback) {
        byte[] body =
                switch (outcome) {
                    case Event event -> EventJson.write(event.action());
                    case Failure _ -> dialect.get().body(outcome);
                };
        write(outcome, body, response, callback);
    }

    private void write(Outcome outcome, byte[] body, Response response, Callback callback) {
        switch (outcome) {
            case Event event -> head(event, response);
            case Failure failure -> {
                response.setStatus(failure.code().status());
                keyHeaders(response, failure.index());
            }
        }
        int size = body.length;
        if (size <= LargeResponse.UNCOUNTED_BYTES) {
            response.write(true, ByteBuffer.wrap(body), callback);
            return;
        }
        Budget memory = PortUsage.sharesOf(response.getRequest()).of(usage.responseBytes);
        if (memory.enter(size)) {
            response.write(true, ByteBuffer.wrap(body), Callback.from(callback, () -> memory.leave(size)));
        } else {
            writeWithoutRoom(outcome, response, callback);
        }
    }

    // An event waits for room. A failure is understood without all of its cause.
    private void writeWithoutRoom(Outcome outcome, Response response, Callback callback) {
        switch (outcome) {
            case Event event -> LargeResponse.send(event, dialect.get(), usage, values, response, callback);
            case Failure failure -> {
                String cause = Failure.excerpt(failure.cause(), SHORT_CAUSE_CHARS);
                byte[] body = dialect.get().body(new Failure(failure.code(), cause, failure.index()));
                response.write(true, ByteBuffer.wrap(body), callback);
            }
        }
    }

    private void head(Event event, Response response) {
        response.setStatus(event.created() ? 201 : 200);
        keyHeaders(response, event.index());
        raftHeaders(response);
    }

    /// Sets the head of a watch's response, before any event is known.
    void watchHead(Response response, long startIndex) {
        response.setStatus(200);
        keyHeaders(response, startIndex);
        raftHeaders(response);
    }

    private void keyHeaders(Response response, long index) {
        HttpFields.Mutable headers = response.getHeaders();
        headers.put(JSON);
        if (dialect.get().tellsClusterId()) {
            headers.put(clusterId);
        }
        headers.put("X-Etcd-Index", Long.toUnsignedString(index));
    }

    private void raftHeaders(Response response) {
        RaftStatus status = raft.get();
        HttpFields.Mutable headers = response.getHeaders();
        headers.put("X-Raft-Index", Long.toUnsignedString(status.index()));
        headers.put("X-Raft-Term", Long.toUnsignedString(status.term()));
    }
}
