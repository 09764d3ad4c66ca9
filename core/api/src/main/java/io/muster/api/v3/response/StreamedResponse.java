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

/// The bytes of one response, for a transport that takes them as fast as its client reads. It holds at most one piece:
/// a part with the literal bytes around it. For one thread at a time, except [#close].
public final class StreamedResponse implements AutoCloseable {
    /// The beginning of a piece.
    ///
    /// @param atStart whether the bytes before the gap come first
    /// @param hasElements whether the gap's field has had an element
    private record Position(int gap, Parts parts, boolean atStart, boolean hasElements) {}

    private final Layout layout;
    private final Encoding encoding;
    private final Runnable release;
    private final PartReader reader;
    private final PartMemory.@Nullable Claim claim;
    private final AtomicBoolean closed = new AtomicBoolean();

    private @Nullable Position position;
    /// Known once the piece was loaded; null for the last one.
    private @Nullable Position following;
    /// The bytes of the piece that were taken.
    private int offset;

    private boolean complete;

    public StreamedResponse(V3Reply<?> reply, Encoding encoding, PartMemory memory, PartReader reader) {
        this.layout = Layout.of(reply.outline(), encoding);
        this.encoding = encoding;
        this.release = reply.release();
        this.reader = reader;
        this.claim = layout.gaps().isEmpty() ? null : memory.claim();
        this.position = start(0);
    }

    /// Whether it never needs a [#load].
    public boolean isInMemory() {
        return claim == null;
    }

    /// Whether [#next] would give bytes now, unless all were taken.
    public boolean isLoaded() {
        return claim == null || claim.use() != null;
    }

    /// Whether all bytes were taken.
    public boolean isComplete() {
        return complete;
    }

    /// Takes up to `max` bytes; none at the end, or if the next ones need a [#load]. Copy them at once, because they
    /// keep their whole piece on the heap.
    public ByteString next(int max) {
        ByteString piece = complete ? null : claim == null ? layout.tail() : claim.use();
        if (piece == null) {
            return ByteString.EMPTY;
        }
        ByteString slice = piece.substring(offset, offset + Math.min(max, piece.size() - offset));
        offset += slice.size();
        if (offset == piece.size()) {
            offset = 0;
            position = following;
            complete = following == null;
            if (claim != null) {
                claim.release();
            }
        }
        return slice;
    }

    /// Loads the current piece, once there is memory for it. The result is the reason if that failed.
    public CompletableFuture<Optional<V3Error>> load() {
        CompletableFuture<Optional<V3Error>> loaded = new CompletableFuture<>();
        attempt(loaded);
        return loaded;
    }

    /// Starts again at the first byte.
    public void rewind() {
        position = start(0);
        offset = 0;
        complete = false;
        if (claim != null) {
            claim.release();
        }
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            if (claim != null) {
                claim.close();
            }
            release.run();
        }
    }

    // The first attempt also finds out how much memory the part needs.
    private void attempt(CompletableFuture<Optional<V3Error>> loaded) {
        Position from = position;
        PartMemory.Claim memory = claim;
        if (from == null || memory == null || closed.get()) {
            loaded.complete(Optional.of(V3Error.CANCELLED));
            return;
        }
        Demand demand = new Demand(memory);
        var _ = reader.readPart(() -> read(from, demand)).thenAccept(result -> {
            switch (result) {
                case Result.Ok<ByteString> piece -> {
                    memory.fill(piece.value());
                    loaded.complete(Optional.empty());
                }
                case Result.Failed<ByteString> failed
                when failed.error().equals(ResponseMemory.FULL) -> {
                    var _ = memory.await(demand.bytes).thenRun(() -> attempt(loaded));
                }
                case Result.Failed<ByteString> failed -> loaded.complete(Optional.of(failed.error()));
            }
        });
    }

    private Result<ByteString> read(Position from, Demand demand) {
        demand.bytes = 0;
        if (closed.get()) {
            return V3Error.CANCELLED.result();
        }
        return from.parts().read(demand).map(next -> {
            ByteString elements = encoding.elements(next.part());
            ByteString piece = from.atStart() ? layout.gaps().get(from.gap()).before() : ByteString.EMPTY;
            if (from.hasElements() && !elements.isEmpty()) {
                piece = piece.concat(encoding.separator());
            }
            Parts rest = next.rest();
            following = rest == null
                    ? start(from.gap() + 1)
                    : new Position(from.gap(), rest, false, from.hasElements() || !elements.isEmpty());
            return piece.concat(elements).concat(following == null ? layout.tail() : ByteString.EMPTY);
        });
    }

    private @Nullable Position start(int gap) {
        return gap < layout.gaps().size()
                ? new Position(gap, layout.gaps().get(gap).parts(), true, false)
                : null;
    }

    private final class Demand implements ResponseMemory {
        private final PartMemory.Claim memory;
        long bytes;

        Demand(PartMemory.Claim memory) {
            this.memory = memory;
        }

        @Override
        public @Nullable V3Error grow(long more) {
            bytes += more * encoding.peakFactor();
            return memory.cover(bytes) ? null : FULL;
        }
    }
}
