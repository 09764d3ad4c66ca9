package io.muster.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.WatchResponse;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class MessageSizeTest {
    @Test
    void eventsWithShortKeysCountWithTheirObjects() {
        Event event = Event.newBuilder()
                .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        var response = WatchResponse.newBuilder()
                .addAllEvents(Collections.nCopies(1000, event))
                .build();
        assertEquals(response.getSerializedSize() + 160_000, MessageSize.heapBytes(response));
    }
}
