package io.muster.keyspace.store;

/// An estimate of the heap that a store takes, in bytes.
///
/// @param keys of the tree and its expirations
/// @param history of the watch history, whose values may also be those of keys
public record Footprint(long keys, long history) {
    /// A node, an expiration or an event, without the characters of its texts.
    public static final int OBJECT_BYTES = 176;

    // The JVM stores a whole text with two bytes per character unless all of it is Latin-1.
    static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
