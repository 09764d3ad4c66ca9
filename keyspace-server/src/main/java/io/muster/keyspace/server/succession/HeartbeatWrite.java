package io.muster.keyspace.server.succession;

/// The result of [HeartbeatRegister#replace].
public sealed interface HeartbeatWrite {
    record Written(HeartbeatReading.Present now) implements HeartbeatWrite {}

    /// Another write came first, and this one was not made.
    record Overtaken() implements HeartbeatWrite {}

    /// The write may have been made, or may still be made. Only a later read can tell.
    record Failed(String reason) implements HeartbeatWrite {}
}
