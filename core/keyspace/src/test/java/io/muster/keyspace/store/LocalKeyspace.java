package io.muster.keyspace.store;

import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.access.Access;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A keyspace in this process alone, for tests. It is lost when the process ends. Expired keys are removed at
/// each call.
public final class LocalKeyspace implements Keyspace {
    private final Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final InstantSource clock;

    public LocalKeyspace(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return CompletableFuture.completedFuture((Outcome) apply(command));
    }

    /// Applies any command.
    public synchronized CommandOutcome apply(Command command) {
        expire();
        return store.apply(new Entry(clock.instant(), List.of(command))).getFirst();
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        expire();
        return CompletableFuture.completedFuture(store.get(read, clock.instant()));
    }

    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        return store.watch(follow, listener);
    }

    @Override
    public long index() {
        return store.index();
    }

    /// See [Store#look].
    public Outcome look(Key key) {
        return store.look(key);
    }

    /// See [Store#survey].
    public Survey survey() {
        return store.survey(clock.instant());
    }

    /// The state of access control.
    public Access access() {
        return store.access();
    }

    /// The number of operations so far.
    public Counts counts() {
        return store.counts();
    }

    private synchronized void expire() {
        var now = clock.instant();
        if (store.nextExpiry().filter(due -> !due.isAfter(now)).isPresent()) {
            store.apply(new Entry(now, List.of(new Command.Expire())));
        }
    }
}
