package io.muster.member.peer;

/// The filter of frames between members, with which tests simulate a network partition.
@FunctionalInterface
public interface FrameFilter {
    FrameFilter ALL_PASS = (from, to) -> true;

    /// Whether a frame may pass between these two members. Both sides call it.
    boolean passes(long from, long to);
}
