package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Outline;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/// A view that stays open until its owner has closed it and all replies that read from it are released. Thread-safe.
public final class SharedView implements AutoCloseable {
    private final MvccView view;
    private final Executor readers;
    private final AtomicInteger users = new AtomicInteger(1);
    private volatile boolean shared;

    public SharedView(MvccView view, Executor readers) {
        this.view = view;
        this.readers = readers;
    }

    public MvccView view() {
        return view;
    }

    /// Adds an owner, who must close it too. It must be open.
    public SharedView retain() {
        shared = true;
        users.incrementAndGet();
        return this;
    }

    /// A reply whose outline may read from this view, which must be open.
    public <A extends Message> V3Reply<A> reply(Outline<A> outline) {
        return outline instanceof Outline.Whole<A>
                ? V3Reply.of(outline.head())
                : new V3Reply<>(outline, retain()::close);
    }

    /// Each owner calls it once. It does not wait for the disk.
    @Override
    public void close() {
        if (users.decrementAndGet() > 0) {
            return;
        }
        if (shared) {
            // Closing waits for a read of another thread.
            readers.execute(view::close);
        } else {
            view.close();
        }
    }
}
