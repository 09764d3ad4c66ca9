package io.muster.api.v3.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.api.v3.TestClient;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.V3Error;
import org.junit.jupiter.api.Test;

class AbandonedReadTest {
    @Test
    void queuedRangeOfAClientThatHasLeftIsNotExecuted() {
        ManualMember member = new ManualMember();
        member.readersPaused = true;
        var range = member.client.start(
                RangeRequest.newBuilder().setKey(TestClient.bytes("a")).build(), RangeResponse.class);

        member.client.disconnect();
        member.readersPaused = false;
        member.run();

        assertEquals(new V3Error(V3Error.Code.CANCELLED, "context canceled").result(), range.join());
    }
}
