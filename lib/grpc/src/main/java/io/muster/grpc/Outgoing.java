package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// One message to a client.
public sealed interface Outgoing {
    /// A message that is encoded at once, and counts against the response budget with its whole size.
    record Whole(MessageLite message) implements Outgoing {}

    /// An encoded message that a call takes in slices, as fast as its client reads. The call closes it. Its methods
    /// must not block.
    non-sealed interface Sliced extends Outgoing, AutoCloseable {
        /// The exact size in bytes; below 2 GiB.
        long size();

        /// Takes up to `max` bytes; none if the next ones need a [#load].
        ByteString next(int max);

        /// Brings the next bytes into memory. The result is the reason if that failed.
        CompletionStage<Optional<Refusal>> load();

        /// Whether it never needs a [#load]. Any other message may keep deleted data on disk, so its client must
        /// keep reading.
        boolean isInMemory();

        /// May be called more than once, and during a [#load].
        @Override
        void close();
    }
}
