package io.muster.api.v3.response;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.PartReader;
import io.muster.api.v3.call.V3Reply;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The bytes of one response, for a transport that takes them as fast as its client reads. They come in pieces: a part
/// with the literal bytes around it. While memory is plentiful, the next piece is read during the sending of the
/// current piece. For one thread at a time, except [#close].
public final class StreamedResponse implements AutoCloseable {
    /// The beginning of a piece.
    ///
    /// @param atStart whether the bytes before the gap come first
    /// @param hasElements whether the gap's field has had an element
    private record Position(int gap, Parts parts, boolean atStart, boolean hasElements) {}

    private final Layout layout;
    private final Encoding encoding;
    private final Runnable release;
    private final PartMemory memory;
    private final PartReader reader;
    private final AtomicBoolean closed = new AtomicBoolean();

    private volatile @Nullable Piece current;
    private volatile @Nullable Piece ahead;

    /// The last read ahead. A load waits for it, because parts allow only one read at a time.
    private CompletableFuture<?> readingAhead = CompletableFuture.allOf();

    /// The bytes of the current piece that were taken.
    private int offset;

    private boolean complete;

    public StreamedResponse(V3Reply<?> reply, Encoding encoding, PartMemory memory, PartReader reader) {
        this.layout = Layout.of(reply.outline(), encoding);
        this.encoding = encoding;
        this.release = reply.release();
        this.memory = memory;
        this.reader = reader;
        this.current = pieceAt(start(0));
    }

    /// Whether it never needs a [#load].
    public boolean isInMemory() {
        return layout.gaps().isEmpty();
    }

    /// Whether [#next] would give bytes now, unless all were taken.
    public boolean isLoaded() {
        return isInMemory() || bytesOf(current) != null;
    }

    /// Whether all bytes were taken.
    public boolean isComplete() {
        return complete;
    }

    /// Takes up to `max` bytes; none at the end, or if the next ones need a [#load]. Copy them at once, because they
    /// keep their whole piece on the heap.
    public ByteString next(int max) {
        Piece piece = current;
        ByteString bytes = complete ? null : isInMemory() ? layout.tail() : bytesOf(piece);
        if (bytes == null) {
            return ByteString.EMPTY;
        }
        Position following = piece == null ? null : piece.following;
        if (following != null && ahead == null && memory.isPlentiful()) {
            Piece next = new Piece(following);
            ahead = next;
            readingAhead = next.readAhead();
        }
        ByteString slice = bytes.substring(offset, offset + Math.min(max, bytes.size() - offset));
        offset += slice.size();
        if (offset == bytes.size()) {
            complete = following == null;
            moveTo(ahead == null ? pieceAt(following) : ahead);
        }
        return slice;
    }

    /// Loads the current piece, once there is memory for it. The result is the reason if that failed.
    public CompletableFuture<Optional<V3Error>> load() {
        Piece piece = current;
        if (piece == null) {
            return CompletableFuture.completedFuture(Optional.of(V3Error.CANCELLED));
        }
        CompletableFuture<Optional<V3Error>> loaded = new CompletableFuture<>();
        var _ = readingAhead.thenRun(() -> {
            if (bytesOf(piece) == null) {
                piece.load(loaded);
            } else {
                loaded.complete(Optional.empty());
            }
        });
        return loaded;
    }

    /// Starts again at the first byte.
    public void rewind() {
        discard(ahead);
        complete = false;
        moveTo(pieceAt(start(0)));
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            // In this order, because another thread may be making `ahead` the current piece.
            discard(ahead);
            discard(current);
            release.run();
        }
    }

    private void moveTo(@Nullable Piece piece) {
        discard(current);
        current = piece;
        ahead = null;
        offset = 0;
    }

    private @Nullable Position start(int gap) {
        return gap < layout.gaps().size()
                ? new Position(gap, layout.gaps().get(gap).parts(), true, false)
                : null;
    }

    private @Nullable Piece pieceAt(@Nullable Position position) {
        return position == null ? null : new Piece(position);
    }

    private static @Nullable ByteString bytesOf(@Nullable Piece piece) {
        return piece == null ? null : piece.claim.use();
    }

    private static void discard(@Nullable Piece piece) {
        if (piece != null) {
            piece.claim.close();
        }
    }

    /// A piece and its memory, which may be taken back. The piece is then read again.
    private final class Piece implements ResponseMemory {
        private final Position from;
        private final PartMemory.Claim claim = memory.claim();

        /// Known once the piece was loaded; null for the last piece.
        private @Nullable Position following;

        /// The memory that the last read has asked for.
        private long demand;

        Piece(Position from) {
            this.from = from;
        }

        // The first attempt also finds out how much memory the part needs.
        void load(CompletableFuture<Optional<V3Error>> loaded) {
            if (closed.get()) {
                loaded.complete(Optional.of(V3Error.CANCELLED));
                return;
            }
            var _ = reader.readPart(this::read).thenAccept(result -> {
                switch (result) {
                    case Result.Ok<ByteString> bytes -> {
                        claim.fill(bytes.value());
                        loaded.complete(Optional.empty());
                    }
                    case Result.Failed<ByteString> failed
                    when failed.error().equals(FULL) -> {
                        var _ = claim.await(demand).thenRun(() -> load(loaded));
                    }
                    case Result.Failed<ByteString> failed -> loaded.complete(Optional.of(failed.error()));
                }
            });
        }

        /// Does not wait for memory, and leaves a failure to the [#load] that follows.
        CompletableFuture<?> readAhead() {
            return reader.readPart(this::read).thenAccept(result -> {
                if (result instanceof Result.Ok<ByteString> bytes) {
                    claim.fill(bytes.value());
                    // From now on the part can be taken back, because the client may never reach it.
                    var _ = claim.use();
                } else {
                    claim.release();
                }
            });
        }

        @Override
        public @Nullable V3Error grow(long more) {
            demand += more * encoding.peakFactor();
            return claim.cover(demand) ? null : FULL;
        }

        private Result<ByteString> read() {
            demand = 0;
            if (closed.get()) {
                return V3Error.CANCELLED.result();
            }
            return from.parts().read(this).map(this::encode);
        }

        private ByteString encode(Parts.Next next) {
            ByteString elements = encoding.elements(next.part());
            ByteString bytes = from.atStart() ? layout.gaps().get(from.gap()).before() : ByteString.EMPTY;
            if (from.hasElements() && !elements.isEmpty()) {
                bytes = bytes.concat(encoding.separator());
            }
            Parts rest = next.rest();
            following = rest == null
                    ? start(from.gap() + 1)
                    : new Position(from.gap(), rest, false, from.hasElements() || !elements.isEmpty());
            return bytes.concat(elements).concat(following == null ? layout.tail() : ByteString.EMPTY);
        }
    }
}
