package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.consensus.UrgentHeartbeats.Beat;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FrameKindTest {
    @Test
    void aHeartbeatWithOnlyItsTermCommitsAndConfirmsNothing() {
        ByteBuffer sent = new Beat(FrameKind.HEARTBEAT, 7, -1, -1, -1).frame();
        // A receiver gets the frame without its length.
        ByteBuffer frame = FrameKind.withTermOnly(sent.position(Integer.BYTES));

        assertEquals(new Beat(FrameKind.HEARTBEAT, 7, 0, 0, 0), Beat.read(frame.get(), frame));
    }
}
