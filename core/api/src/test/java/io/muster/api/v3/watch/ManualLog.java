package io.muster.api.v3.watch;

import com.google.protobuf.Message;
import io.muster.grpc.log.V3Command;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.Applied;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.MemoryBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// A real store in memory, without Raft: commands are applied in the caller.
public final class ManualLog implements V3Log {
    private int openViews;
    private final MvccStore store = new MvccStore(counting(Backend.class, new MemoryBackend()));
    private final List<Listener> listeners = new ArrayList<>();
    private boolean silent;

    /// Whether the member has a leader.
    public boolean hasLeader = true;

    /// How many of the next views fail.
    public int brokenViews;

    /// The number of views so far.
    public int views;

    /// Runs when views include an entry, but the listeners have not heard of it.
    Runnable beforeListeners = () -> {};

    long openViews() {
        return openViews;
    }

    /// Applies commands as one entry.
    Applied apply(List<V3Command> commands) {
        Applied applied = store.apply(store.appliedIndex() + 1, now(), commands);
        beforeListeners.run();
        if (!silent) {
            listeners.forEach(listener -> listener.applied(applied.revisions(), state()));
        }
        return applied;
    }

    /// Makes changes that the listeners learn of only as a snapshot.
    public void bySnapshot(Runnable changes) {
        silent = true;
        changes.run();
        silent = false;
        listeners.forEach(listener -> listener.replaced(state()));
    }

    @Override
    public CompletableFuture<Result<Message>> propose(V3Command command) {
        return CompletableFuture.completedFuture(
                apply(List.of(command)).results().getFirst());
    }

    @Override
    public CompletableFuture<Result<MvccState>> linearize() {
        return hasLeader ? caughtUp() : CompletableFuture.completedFuture(V3Error.TIMEOUT.result());
    }

    @Override
    public CompletableFuture<Result<MvccState>> applied() {
        return caughtUp();
    }

    @Override
    public CompletableFuture<Result<MvccState>> caughtUp() {
        return CompletableFuture.completedFuture(Result.of(state()));
    }

    @Override
    public MvccState state() {
        return store.state();
    }

    @Override
    public MvccView view() {
        if (brokenViews > 0) {
            brokenViews--;
            throw new IllegalStateException("the store is closed");
        }
        views++;
        return store.view();
    }

    @Override
    public void damaged(DamagedStoreException damage) {
        throw damage;
    }

    @Override
    public void halt(DamagedStoreException damage) {
        throw damage;
    }

    @Override
    public void subscribe(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public CompletableFuture<Void> purged() {
        for (boolean more = true; more; ) {
            more = store.purge();
        }
        return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<Result<OptionalLong>> leaderTtl(long lease) {
        return CompletableFuture.completedFuture(Result.of(OptionalLong.empty()));
    }

    @Override
    public void serveTtls(LongFunction<CompletableFuture<Result<Long>>> ttls) {
        // This member has no followers.
    }

    @Override
    public CompletableFuture<Result<Long>> defragment() {
        return CompletableFuture.completedFuture(Result.of(0L));
    }

    @Override
    public boolean wasPaused() {
        return false;
    }

    @Override
    public Duration stall() {
        return Duration.ZERO;
    }

    @Override
    public long diskBytes() {
        return 0;
    }

    /// Counts the views that a backend opens and that are closed.
    private <T> T counting(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            Object result = method.invoke(target, args);
            if (result instanceof Backend.View view) {
                openViews++;
                return counting(Backend.View.class, view);
            }
            if (method.getName().equals("close")) {
                openViews--;
            }
            return result;
        }));
    }
}
