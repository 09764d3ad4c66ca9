package io.muster.mvcc.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.ArrayList;
import java.util.List;

/// A history that a test writes down. Messages are in protobuf's text format, and times are in seconds.
final class WrittenHistory {
    private final EventLog log = new EventLog(1, List.of());
    private final List<ClientCall> calls = new ArrayList<>();
    private final List<WatchLog> streams = new ArrayList<>();

    /// Adds the next revision, the first being 2. A change is `key=value`, `key=value@lease` or `-key`.
    WrittenHistory revision(String... changes) {
        long revision = log.last() + 1;
        List<Event> events = new ArrayList<>();
        for (String change : changes) {
            String[] parts = change.replace("-", "").split("[=@]", -1);
            KeyValue.Builder key = KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8(parts[0]))
                    .setModRevision(revision);
            KeyValue previous = log.keysAt(log.last()).get(key.getKey());
            if (parts.length > 1) {
                key.setValue(ByteString.copyFromUtf8(parts[1]))
                        .setLease(parts.length > 2 ? Long.parseLong(parts[2]) : 0)
                        .setCreateRevision(previous == null ? revision : previous.getCreateRevision())
                        .setVersion(previous == null ? 1 : previous.getVersion() + 1);
            }
            events.add(Model.event(parts.length > 1 ? Event.EventType.PUT : Event.EventType.DELETE, key.build(), null));
        }
        log.add(events);
        return this;
    }

    /// Adds the next revision, with an acknowledged transaction of these puts.
    WrittenHistory write(long time, String... puts) {
        revision(puts);
        TxnRequest.Builder request = TxnRequest.newBuilder();
        StringBuilder response = new StringBuilder("succeeded: true");
        for (Event event : eventsAt(log.last())) {
            KeyValue key = event.getKv();
            request.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(key.getKey())
                    .setValue(key.getValue())
                    .setLease(key.getLease());
            response.append(" responses { response_put {} }");
        }
        return call(time, time, request.build(), response(TxnResponse.newBuilder(), log.last(), response.toString()));
    }

    WrittenHistory call(long invoked, long returned, Message request, Message response) {
        calls.add(new ClientCall(request, invoked, returned, Result.of(response)));
        return this;
    }

    WrittenHistory rejected(long time, Message request, V3Error error) {
        calls.add(new ClientCall(request, time, time, error.result()));
        return this;
    }

    WrittenHistory unanswered(long invoked, Message request) {
        calls.add(ClientCall.unanswered(request, invoked));
        return this;
    }

    WrittenHistory compact(long time, long revision) {
        return call(
                time,
                time,
                CompactionRequest.newBuilder().setRevision(revision).build(),
                CompactionResponse.getDefaultInstance());
    }

    WrittenHistory watch(long time, WatchCreateRequest request, WatchResponse... responses) {
        WatchLog stream = new Watcher(List.of(request)).connect("a stream");
        for (WatchResponse response : responses) {
            stream.responses().add(new WatchLog.Received(time, response));
        }
        streams.add(stream);
        return this;
    }

    EventLog log() {
        return log;
    }

    List<Event> eventsAt(long revision) {
        return log.eventsAt(revision);
    }

    void assertViolations(String... kinds) {
        List<String> found =
                new V3Check(calls, streams, log, (ttl, from, to) -> to - from >= ttl.toSeconds()).violations();
        assertEquals(
                List.of(kinds),
                found.stream().map(text -> text.substring(0, text.indexOf(':'))).toList(),
                found::toString);
    }

    static Message response(Message.Builder type, long revision, String text) {
        return parse(type, "header { revision: " + revision + " } " + text);
    }

    static Message parse(Message.Builder type, String text) {
        try {
            TextFormat.merge(text, type);
            return type.build();
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}
