package io.muster.common.admission;

import java.time.Duration;

/// The deadlines of one connection or stream. A port samples it once per client timeout, so a request needs no timer.
/// A head must be complete by the second sample; bodies and responses must keep a minimum rate. For one thread only.
public final class ProgressCheck {

    private static final long BYTES_PER_SECOND_MIN = 100;
    // Socket buffers and HTTP/2 windows hide the progress of a slow reader for megabytes.
    private static final int PATIENT_SAMPLES = 20;

    /// What the server is waiting to receive.
    public enum Awaiting {
        /// A handshake, a request's head, or a whole message.
        HEAD,
        BODY,
        NOTHING
    }

    /// The state of a connection at one time.
    ///
    /// @param requests the number of complete heads or messages so far
    /// @param received the bytes received so far
    /// @param writing whether sent bytes wait for the client to read them
    /// @param sent the bytes that the client has accepted so far
    public record Sample(Awaiting awaiting, long requests, long received, boolean writing, long sent) {}

    private Sample last = new Sample(Awaiting.NOTHING, 0, 0, false, 0);
    private int unreadSamples;

    /// Whether the client has been too slow since the previous sample.
    ///
    /// @param elapsed the time since the previous sample
    public boolean isTooSlow(Sample now, Duration elapsed) {
        return isTooSlow(now, elapsed, false);
    }

    /// The same for a response that may cost little while it waits.
    ///
    /// @param patient whether the client may take many samples to read more of it
    public boolean isTooSlow(Sample now, Duration elapsed, boolean patient) {
        Sample before = last;
        last = now;
        long least = BYTES_PER_SECOND_MIN * elapsed.toMillis() / 1_000;
        boolean same = now.awaiting == before.awaiting && now.requests == before.requests;
        boolean sends =
                switch (now.awaiting) {
                    case HEAD -> !same;
                    case BODY -> !same || now.received - before.received >= least;
                    case NOTHING -> true;
                };
        boolean reads = !now.writing || !before.writing || now.sent - before.sent >= least;
        unreadSamples = reads ? 0 : unreadSamples + 1;
        return !sends || unreadSamples >= (patient ? PATIENT_SAMPLES : 1);
    }
}
