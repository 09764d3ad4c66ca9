package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.mvcc.backend.Cursor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keys of a range at one revision, ascending.
interface KeyCursor extends AutoCloseable {
    boolean next();

    Version version();

    @Override
    default void close() {}

    /// At most one key.
    final class Single implements KeyCursor {
        private final @Nullable Version version;
        private int steps;

        Single(@Nullable Version version) {
            this.version = version;
        }

        @Override
        public boolean next() {
            return version != null && steps++ == 0;
        }

        @Override
        public Version version() {
            return Objects.requireNonNull(version);
        }
    }

    /// The rows of `LATEST`.
    record Newest(Cursor rows) implements KeyCursor {
        @Override
        public boolean next() {
            return rows.next();
        }

        @Override
        public Version version() {
            ByteString key = UnsafeByteOperations.unsafeWrap(rows.key());
            return Version.read(key, rows.value());
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
