package io.muster.member.peer;

/// Another member, as the links that it opens to this one show it.
///
/// @param address the IP address from which it is connected; empty while it is not
/// @param recentLosses how many of its links have ended within the last minute
public record CallingPeer(String address, int recentLosses) {
    public static final CallingPeer UNKNOWN = new CallingPeer("", 0);
}
