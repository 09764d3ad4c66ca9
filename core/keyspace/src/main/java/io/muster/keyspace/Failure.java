package io.muster.keyspace;

/// An error of the protocol.
///
/// @param cause the rejected key or value, in etcd's words; empty when there is nothing to add
/// @param index the store index at that time; 0 when the request never reached the store
public record Failure(ErrorCode code, String cause, long index) implements Outcome {
    /// A text for a cause, cut after a number of characters.
    public static String excerpt(String text, int chars) {
        return text.length() <= chars ? text : text.substring(0, chars) + "...";
    }
}
