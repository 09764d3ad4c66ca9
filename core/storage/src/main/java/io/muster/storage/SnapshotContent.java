package io.muster.storage;

import io.muster.common.bytes.ByteSink;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// A state that can write its bytes.
@FunctionalInterface
public interface SnapshotContent {
    /// Writes all bytes and leaves the stream open.
    void writeTo(OutputStream out) throws IOException;

    /// Like [#writeTo], with unchecked faults.
    default void copyTo(ByteSink to) {
        try {
            writeTo(new OutputStream() {
                @Override
                public void write(int octet) {
                    write(new byte[] {(byte) octet}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int count) {
                    to.take(bytes, offset, count);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs a task, on any thread, once the state can be written.
    default void whenReady(Runnable task) {
        task.run();
    }

    /// Roughly the size of the v3 store among the bytes; 0 without one. Call once it is ready.
    default long v3Bytes() {
        return 0;
    }

    /// The same state without the v3 store.
    default SnapshotContent withoutV3() {
        return this;
    }

    /// Frees what the state holds. It cannot be written afterwards.
    default void release() {}

    /// The state cannot be written, because its member has replaced or closed the v3 store.
    final class Outdated extends IOException {
        private static final long serialVersionUID = 1L;

        public Outdated(Throwable cause) {
            super("the v3 store was replaced or closed", cause);
        }
    }
}
