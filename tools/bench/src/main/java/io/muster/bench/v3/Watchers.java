package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/// Watches that count their events, without decoding them.
final class Watchers implements GrpcConnection.Listener {
    // Below the backlog of any listening socket.
    private static final int CONNECTIONS_AT_ONCE = 50;

    private long created;
    private long events;

    /// How watches are distributed.
    ///
    /// @param streams per connection
    /// @param watches per stream
    record Layout(int connections, int streams, int watches) {
        int count() {
            return connections * streams * watches;
        }
    }

    private Watchers() {}

    /// Creates watches, which last until the loop is closed.
    ///
    /// @param prefix of the keys that the watch with a number follows; its last character is `/`
    static Watchers open(GrpcLoop loop, String url, Layout layout, IntFunction<String> prefix) throws IOException {
        Watchers watchers = new Watchers();
        int sent = 0;
        for (int c = 0; c < layout.connections(); c++) {
            GrpcConnection connection = loop.connect(url);
            for (int s = 0; s < layout.streams(); s++) {
                GrpcConnection.Call call = connection.open("/etcdserverpb.Watch/Watch", watchers);
                for (int w = 0; w < layout.watches(); w++) {
                    call.send(create(prefix.apply(sent++)));
                }
            }
            if (c % CONNECTIONS_AT_ONCE == 0 || sent == layout.count()) {
                int expected = sent;
                loop.pollUntil(() -> watchers.created == expected);
            }
        }
        return watchers;
    }

    /// The events that all watches together have received.
    long events() {
        return events;
    }

    @Override
    public void onMessage(ByteBuffer message) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(message);
        for (int tag; (tag = fields.readTag()) != 0; fields.skipField(tag)) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case WatchResponse.EVENTS_FIELD_NUMBER -> events++;
                case WatchResponse.CREATED_FIELD_NUMBER -> created++;
                case WatchResponse.CANCELED_FIELD_NUMBER ->
                    throw new IllegalStateException("a watch was cancelled: " + WatchResponse.parseFrom(message));
                default -> {}
            }
        }
    }

    @Override
    public void onEnd() {
        throw new IllegalStateException("the server ended a watch stream");
    }

    private static WatchRequest create(String prefix) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0")))
                .build();
    }
}
