package io.muster.discovery.registry;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Read.Consistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A keyspace whose methods wait for their answers. They must be called on a thread that may block.
///
/// @param reads the consistency that decisions need
record BlockingKeyspace(Keyspace keyspace, Consistency reads) {
    /// Longer than any keyspace takes to report an unknown outcome.
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /// Submits a change, and returns the protocol's errors as outcomes.
    ///
    /// @throws RegistryUnavailable when the outcome is unknown
    Outcome submit(KeyCommand command) throws RegistryUnavailable {
        return await(keyspace.submit(command));
    }

    /// Reads a node and its children.
    ///
    /// @return empty when there is none
    Optional<Event> find(Key key) throws RegistryUnavailable {
        return find(key, false, reads);
    }

    /// Reads a node and everything below it.
    Optional<Event> findAll(Key key) throws RegistryUnavailable {
        return find(key, true, reads);
    }

    /// Reads a node whose relevant part never changes. The local copy is enough if there is one; otherwise the
    /// read takes the configured consistency.
    Optional<Event> findLocalFirst(Key key) throws RegistryUnavailable {
        Optional<Event> here = find(key, false, Consistency.LOCAL);
        return here.isPresent() || reads == Consistency.LOCAL ? here : find(key, false, reads);
    }

    private Optional<Event> find(Key key, boolean recursive, Consistency consistency) throws RegistryUnavailable {
        return switch (await(keyspace.get(new Read(key, recursive, true, consistency)))) {
            case Event event -> Optional.of(event);
            case Failure failure
            when failure.code() == ErrorCode.KEY_NOT_FOUND || failure.code() == ErrorCode.NOT_A_DIRECTORY ->
                Optional.empty();
            case Failure failure -> throw unavailable(failure);
        };
    }

    /// Removes a node and everything below it, if it is there.
    void remove(Key key) throws RegistryUnavailable {
        if (submit(new Command.Delete(key, true, true)) instanceof Failure failure
                && failure.code() != ErrorCode.KEY_NOT_FOUND) {
            throw unavailable(failure);
        }
    }

    /// Submits a change that cannot conflict with another.
    Node write(KeyCommand command) throws RegistryUnavailable {
        return switch (submit(command)) {
            case Event event -> event.node();
            case Failure failure -> throw unavailable(failure);
        };
    }

    static RegistryUnavailable unavailable(Failure failure) {
        return new RegistryUnavailable(failure.code().message() + ": " + failure.cause());
    }

    private static Outcome await(CompletableFuture<Outcome> asked) throws RegistryUnavailable {
        try {
            Outcome outcome = asked.get(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            if (outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL) {
                throw unavailable(failure);
            }
            return outcome;
        } catch (TimeoutException | ExecutionException e) {
            throw new RegistryUnavailable("the keyspace with the tokens did not answer: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryUnavailable("interrupted while waiting for the keyspace with the tokens", e);
        }
    }
}
