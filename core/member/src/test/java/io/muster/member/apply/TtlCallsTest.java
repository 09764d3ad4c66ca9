package io.muster.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.host.loop.Scheduler;
import io.muster.member.peer.CallFrame;
import io.muster.mvcc.api.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class TtlCallsTest {
    private static final long LEADER = 2;

    private final BlockingQueue<ByteBuffer> sent = new LinkedBlockingQueue<>();
    private final Outbox outbox = new Outbox() {
        @Override
        public boolean send(long to, ByteBuffer frame) {
            return sent.add(frame);
        }

        @Override
        public boolean isConnected(long to) {
            return true;
        }

        @Override
        public int versionOf(long member) {
            return 5;
        }
    };

    // Release 0.4.0 closes the link at a frame of an unknown kind, but responds to a call with an unknown subject.
    @Test
    void emptyResponseOfRelease040LeavesTheTtlToTheOwnTimer() throws InterruptedException {
        var calls = new TtlCalls(
                1, outbox, () -> LEADER, Scheduler.SYSTEM, Duration.ofMinutes(1).toNanos());
        var result = calls.ask(7);

        ByteBuffer frame = sent.take().position(Integer.BYTES);
        CallFrame request = CallFrame.decode(frame.get(), frame);
        assertEquals(FrameKind.CALL, request.kind());
        calls.receive(LEADER, request.response(""));

        assertEquals(Result.of(OptionalLong.empty()), result.join());
    }
}
