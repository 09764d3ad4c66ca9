package io.muster.discovery.registry;

import io.muster.common.os.HeapShare;
/// The limits on stored data; 0 for no limit.
///
/// @param valueBytes the longest value that a node may register
/// @param tokens the number of tokens, including expired ones that can still be looked at
/// @param dataBytes the memory for all tokens, with their registrations and reports

public record Capacity(int valueBytes, long tokens, long dataBytes) {
    public static final Capacity DEFAULT = new Capacity(4 << 10, 0, HeapShare.DISCOVERY_TOKENS.bytes());

    public static final Capacity NONE = new Capacity(0, 0, 0);
}
