package io.muster.api.v3.call;

import java.util.concurrent.CompletionStage;

/// Takes the messages of a streaming call. [V3Client#ended] reports the end of the call.
public interface V3Requests<Q> {
    /// Takes a message without blocking. The next one comes when the stage is complete.
    CompletionStage<Void> take(Q message);

    /// The client sends no more messages, but may still read. Called after the last stage of [#take] is complete.
    void halfClosed();
}
