package io.muster.member.history;

import io.muster.common.os.Reason;
import io.muster.keyspace.Failure;
import io.muster.member.health.Divergence;
import io.muster.member.queue.RaftFailures;
import io.muster.storage.Precedence;
import io.muster.storage.Storage;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member's [Precedence]: it keeps it on disk, and puts a fence into effect. May be used from any thread.
public final class OwnPrecedence {
    private static final Logger LOG = LoggerFactory.getLogger(OwnPrecedence.class);

    private final Storage storage;
    private final Consumer<@Nullable Failure> onFence;
    private volatile Precedence current;
    private volatile boolean unsaved;
    private boolean closed;

    /// @param onFence gets the response to requests, at once if the data directory is fenced, and null
    ///     when the fence is lifted
    public OwnPrecedence(Storage storage, Consumer<@Nullable Failure> onFence) {
        this.storage = storage;
        this.onFence = onFence;
        this.current = storage.precedence();
        enforce(current);
    }

    public Precedence get() {
        return current;
    }

    /// Adds this member's fence, if it has one.
    public Divergence addFenceTo(Divergence divergence) {
        Precedence.Fence fence = current.fence();
        return fence == null ? divergence : divergence.withFence(fence.reason(), fence.origin());
    }

    /// Changes and saves it. Waits for the disk.
    synchronized void update(UnaryOperator<Precedence> change) {
        Precedence next = change.apply(current);
        if (closed || (next.equals(current) && !unsaved)) {
            return;
        }
        if (current.fence() == null) {
            enforce(next);
        } else if (next.fence() == null) {
            onFence.accept(null);
            LOG.warn("the fence is lifted: this cluster still runs the forced member, or had removed it");
        }
        try {
            storage.savePrecedence(next);
            unsaved = false;
        } catch (IOException e) {
            if (!unsaved) {
                LOG.warn("cannot save the precedence in the data directory; retrying: {}", Reason.of(e));
            }
            unsaved = true;
        }
        current = next;
    }

    boolean isUnsaved() {
        return unsaved;
    }

    /// Ignores later changes, because the data directory may then belong to another process.
    public synchronized void close() {
        closed = true;
    }

    private void enforce(Precedence precedence) {
        Precedence.Fence fence = precedence.fence();
        if (fence != null) {
            onFence.accept(RaftFailures.fenced(fence.reason()));
            LOG.error("{}", Divergence.describeFence(fence.reason()));
        }
    }
}
