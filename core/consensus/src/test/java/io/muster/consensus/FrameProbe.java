package io.muster.consensus;

import java.nio.ByteBuffer;

/// A look into frames, for simulations.
public final class FrameProbe {
    private FrameProbe() {}

    public static boolean isPreVoteRequest(ByteBuffer frame) {
        return frame.remaining() > 1 && frame.get(0) == FrameKind.MESSAGE && frame.get(1) == MessageKind.PRE_VOTE;
    }
}
