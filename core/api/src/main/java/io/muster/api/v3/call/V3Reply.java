package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.muster.mvcc.api.Outline;

/// A response on its way to a transport, with what it needs until it is sent.
///
/// @param release frees the view or the shared memory behind the outline. Whoever holds the reply runs it exactly
///     once, on any thread, also if the reply is never sent. It must not block.
public record V3Reply<A extends Message>(Outline<A> outline, Runnable release) {
    public static <A extends Message> V3Reply<A> of(A message) {
        return new V3Reply<>(new Outline.Whole<>(message), () -> {});
    }

    /// The response without its large field.
    public A head() {
        return outline.head();
    }

    /// Replaces this reply.
    public V3Reply<A> withHead(A head) {
        return new V3Reply<>(outline.withHead(head), release);
    }

    /// Builds the whole response and releases the reply. See [Outline#whole].
    public A takeWhole() {
        try {
            return outline.whole();
        } finally {
            release.run();
        }
    }
}
