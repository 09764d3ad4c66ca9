package io.muster.member.v3;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Header;
import io.muster.keyspace.wire.V3Mark;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.storage.OutOfSpace;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The state of a member that uses v3, in the layout of [V3Header]. It is ready once the v3 store has reached its
/// entry. A whole state has a view of that store. A local one only flushes it, so that the log before is not needed.
public final class V3Snapshot implements SnapshotContent {
    // What the rows of one version take in a dump, beyond its logical size.
    private static final long VERSION_BYTES = 160;

    private final V3Data data;
    private final StoreImage image;
    private final V3Mark mark;
    private final boolean whole;
    private final CompletableFuture<@Nullable MvccView> view = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    public V3Snapshot(V3Data data, StoreImage image, V3Mark mark, boolean whole) {
        this.data = data;
        this.image = image;
        this.mark = mark;
        this.whole = whole;
    }

    /// Call on the thread that applies entries, after those of this state.
    public void reached() {
        view.complete(whole ? data.view() : null);
    }

    /// The v3 store of a whole state that is ready, until [#release].
    public MvccView store() {
        return Objects.requireNonNull(view.getNow(null));
    }

    @Override
    public void whenReady(Runnable task) {
        var _ = view.thenRun(task);
    }

    public void whenReleased(Runnable task) {
        var _ = released.thenRun(task);
    }

    @Override
    public long v3Bytes() {
        MvccView copied = view.getNow(null);
        if (copied == null) {
            return 0;
        }
        MvccState state = copied.state();
        long versions = Math.max(state.keys(), state.revision() - state.compactRevision());
        // The tables repeat each key.
        return 1 + state.logicalBytes() / 4 * 5 + versions * VERSION_BYTES;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        MvccView copied = view.join();
        try {
            if (copied == null) {
                data.backend().flush();
                out.write(new V3Header(mark, null).encode());
                StoreBytes.write(image, out);
            } else {
                StoreBytes.copy(to -> V3Data.dump(copied, mark).write(image, mark.index(), to), out);
            }
        } catch (DiskFullException e) {
            throw new OutOfSpace(e);
        } catch (IllegalStateException e) {
            throw new Outdated(e);
        }
    }

    @Override
    public SnapshotContent withoutV3() {
        return out -> StoreBytes.write(image, out);
    }

    @Override
    public void release() {
        var _ = view.thenAccept(copied -> {
            if (copied != null) {
                copied.close();
            }
            released.complete(null);
        });
    }
}
