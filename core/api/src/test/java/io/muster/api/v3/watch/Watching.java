package io.muster.api.v3.watch;

import static io.muster.api.v3.TestClient.bytes;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCancelRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchProgressRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;

/// A watch stream whose responses are short texts: `ID@REVISION`, then flags and events, such as `0@3 a=3 -b=3`. The
/// number of an event is its revision.
final class Watching {
    final TestStream<WatchRequest, WatchResponse> stream;

    Watching(TestClient client) {
        this.stream = client.open(WatchRequest.class, WatchResponse.class);
    }

    static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }

    static WatchCreateRequest.Builder range(String key, String end) {
        return key(key).setRangeEnd(bytes(end));
    }

    Watching create(WatchCreateRequest.Builder watch) {
        stream.request(WatchRequest.newBuilder().setCreateRequest(watch).build());
        return this;
    }

    void cancel(long id) {
        stream.request(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    void requestProgress() {
        stream.request(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    /// Forgets the responses so far.
    Watching skip() {
        stream.drain();
        return this;
    }

    List<String> received() {
        return stream.drain().stream().map(Watching::text).toList();
    }

    /// Waits for a response.
    String next() {
        return text(stream.next());
    }

    static String text(WatchResponse response) {
        var text = new StringBuilder(
                response.getWatchId() + "@" + response.getHeader().getRevision());
        text.append(response.getCreated() ? " created" : "").append(response.getCanceled() ? " canceled" : "");
        text.append(response.getCompactRevision() > 0 ? " compacted=" + response.getCompactRevision() : "");
        text.append(response.getCancelReason().isEmpty() ? "" : ": " + response.getCancelReason());
        response.getEventsList().forEach(event -> text.append(' ').append(text(event)));
        return text.append(response.getFragment() ? " ..." : "").toString();
    }

    static String text(Event event) {
        return (event.getType() == Event.EventType.DELETE ? "-" : "")
                + event.getKv().getKey().toStringUtf8() + "=" + event.getKv().getModRevision()
                + (event.hasPrevKv() ? "<" + event.getPrevKv().getModRevision() : "");
    }
}
