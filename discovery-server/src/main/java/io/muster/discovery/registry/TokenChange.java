package io.muster.discovery.registry;

import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A client's change of one node, independent of the HTTP method and parameters.
sealed interface TokenChange {
    Key key();

    /// Writes a node.
    ///
    /// @param action the action in the answer
    /// @param value the new value
    /// @param condition the expected state of the existing node; empty for any
    record Write(
            Key key,
            Action action,
            boolean dir,
            String value,
            @Nullable Duration ttl,
            Condition condition) implements TokenChange {
        /// Whether an existing node meets the condition.
        boolean isMetBy(Node node) {
            return isMetBy(node.modifiedIndex(), node.value());
        }

        boolean isMetBy(long index, @Nullable String present) {
            return (condition.prevIndex() == 0 || condition.prevIndex() == index)
                    && (condition.prevValue().isEmpty() || condition.prevValue().equals(present));
        }
    }

    /// Creates a node with a name of the store's choice; `key` is its directory.
    record InOrder(Key key) implements TokenChange {}

    /// Removes a node.
    record Removal(Key key) implements TokenChange {}

    Condition ANY = new Condition("", 0);

    /// The change in a command.
    static TokenChange of(KeyCommand command) {
        return switch (command) {
            case Command.Create c -> new Write(c.key(), Action.CREATE, c.dir(), c.value(), c.ttl(), ANY);
            case Command.Set s -> new Write(s.key(), Action.SET, s.dir(), s.value(), s.ttl(), ANY);
            case Command.Update u -> new Write(u.key(), Action.UPDATE, u.dir(), u.value(), u.ttl(), ANY);
            case Command.CompareAndSwap c ->
                new Write(c.key(), Action.COMPARE_AND_SWAP, false, c.value(), c.ttl(), c.condition());
            case Command.CreateInOrder c -> new InOrder(c.directory());
            case Command.Delete d -> new Removal(d.key());
            case Command.CompareAndDelete d -> new Removal(d.key());
        };
    }
}
