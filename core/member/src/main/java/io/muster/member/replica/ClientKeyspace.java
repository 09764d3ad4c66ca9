package io.muster.member.replica;

import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.access.Access;
import io.muster.member.queue.RaftFailures;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// The keyspace for clients, whose requests were authorized with the permissions that this member has applied.
///
/// After a start, those may be far behind the cluster's: a new member has authentication disabled until it has
/// received the state. So requests that need a quorum first wait for one linearizable read. If that brings other
/// permissions, they fail, and the client's retry is authorized correctly.
public final class ClientKeyspace implements Keyspace {
    private final Keyspace keyspace;
    private final Supplier<Access> access;
    private final BooleanSupplier lacksLog;
    private volatile boolean caughtUp;

    /// @param lacksLog whether this member is receiving the log from its beginning
    public ClientKeyspace(Keyspace keyspace, Supplier<Access> access, BooleanSupplier lacksLog) {
        this.keyspace = keyspace;
        this.access = access;
        this.lacksLog = lacksLog;
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return caughtUp ? keyspace.submit(command) : onceCaughtUp(() -> keyspace.submit(command), failure -> failure);
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        return caughtUp || (read.consistency() == Read.Consistency.LOCAL && !isPartial())
                ? keyspace.get(read)
                : onceCaughtUp(() -> keyspace.get(read), failure -> failure);
    }

    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        if (caughtUp) {
            return keyspace.watch(follow, listener);
        }
        EarlyListener early = new EarlyListener(listener);
        Watch watch = keyspace.watch(follow, early);
        boolean partial = isPartial();
        early.confirm();
        return watch instanceof Watch.Answered && partial ? new Watch.Refused(RaftFailures.CATCHING_UP) : watch;
    }

    @Override
    public long index() {
        return keyspace.index();
    }

    public boolean hasCaughtUp() {
        return caughtUp;
    }

    /// Whether the state may have keys but not yet the later entries that protect them.
    public boolean isPartial() {
        return !caughtUp && lacksLog.getAsBoolean();
    }

    /// Runs a client's request once this member has been up to date.
    ///
    /// @param failed converts a failure to the request's result
    public <T> CompletableFuture<T> onceCaughtUp(Supplier<CompletableFuture<T>> request, Function<Failure, T> failed) {
        if (caughtUp) {
            return request.get();
        }
        Access authorizedBy = access.get();
        return keyspace.barrier().thenCompose(failure -> {
            if (failure.isPresent()) {
                return CompletableFuture.completedFuture(failed.apply(failure.get()));
            }
            caughtUp = true;
            return isOutdated(authorizedBy)
                    ? CompletableFuture.completedFuture(failed.apply(RaftFailures.CATCHING_UP))
                    : request.get();
        });
    }

    private boolean isOutdated(Access authorizedBy) {
        Access now = access.get();
        return now.enabled() && !now.equals(authorizedBy);
    }

    /// Ends a watch in place of an event that its client may not be permitted to see.
    private final class EarlyListener implements Watch.Listener {
        private final Watch.Listener listener;
        private final Access authorizedBy = access.get();
        private volatile boolean confirmed;
        private volatile boolean ended;

        EarlyListener(Watch.Listener listener) {
            this.listener = listener;
        }

        /// Checks that the watch began under the cluster's permissions, so that later changes do not end it.
        void confirm() {
            var _ = onceCaughtUp(() -> CompletableFuture.completedFuture(!isOutdated(authorizedBy)), _ -> false)
                    .thenAccept(current -> confirmed = current);
        }

        @Override
        public void onEvent(Event event) {
            if (!confirmed && (isPartial() || isOutdated(authorizedBy))) {
                onClosed("the member is catching up");
            } else if (!ended) {
                listener.onEvent(event);
            }
        }

        @Override
        public void onClosed(String reason) {
            if (!ended) {
                ended = true;
                listener.onClosed(reason);
            }
        }
    }
}
