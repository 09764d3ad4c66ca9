package io.muster.keyspace.server.simulation;

import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.store.StoreImage;
import io.muster.mvcc.MvccState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Finds the [WriteNode] of a position in a log, or of a state, in all worlds of a schedule.
final class WriteTree {
    private final List<World> worlds = new ArrayList<>();
    private final WriteNode empty = new WriteNode();
    private final Map<SimulatedHistory, NavigableMap<Long, WriteNode>> logs = new HashMap<>();
    private final Map<Origin, WriteNode> origins = new HashMap<>();
    private final List<Origin> resolving = new ArrayList<>();
    private final List<String> texts = new ArrayList<>();
    private final BitSet effective = new BitSet();

    void add(World world) {
        worlds.add(world);
    }

    /// The last write up to a committed entry.
    WriteNode at(SimulatedHistory history, long index) {
        NavigableMap<Long, WriteNode> known = logs.get(history);
        if (known == null) {
            known = new TreeMap<>(Map.of(0L, start(history.origin())));
            known.put(history.origin().index(), known.firstEntry().getValue());
            logs.put(history, known);
        }
        for (long next = known.lastKey() + 1;
                next <= Math.min(index, history.log().last());
                next++) {
            known.put(next, after(known.lastEntry().getValue(), history, next));
        }
        return Objects.requireNonNull(known.floorEntry(index)).getValue();
    }

    WriteNode last(SimulatedHistory history) {
        return at(history, history.log().last());
    }

    /// The last write of a state. Empty if no log has had that state.
    Optional<WriteNode> of(SavedState state) {
        return find(state.image(), state.v3State());
    }

    /// Those of some writes that have changed a key or a user.
    BitSet effective(BitSet writes) {
        BitSet some = (BitSet) writes.clone();
        some.and(effective);
        return some;
    }

    String describe(BitSet writes) {
        return "writes such as " + texts.get(writes.nextSetBit(0));
    }

    private WriteNode start(Origin origin) {
        if (origin.isEmpty()) {
            return empty;
        }
        WriteNode known = origins.get(origin);
        if (known == null) {
            SavedState state = SavedState.of(origin);
            resolving.add(origin);
            // The operator may have restored the v2 part of a state alone.
            known = of(state).orElseGet(() -> create(empty, "a restored state", false));
            resolving.removeLast();
            origins.put(origin, known);
        }
        return known;
    }

    private Optional<WriteNode> find(StoreImage image, MvccState v3) {
        for (World world : worlds) {
            for (SimulatedHistory history : world.histories().all()) {
                CommittedLog log = history.log();
                for (long index = resolving.contains(history.origin()) ? 0 : log.last();
                        index > history.origin().index();
                        index--) {
                    if (isSame(image, Objects.requireNonNull(log.imageAt(index)))
                            && isSame(v3, log.v3().stateAt(index))) {
                        return Optional.of(at(history, index));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isSame(StoreImage one, StoreImage other) {
        return one.logTime().equals(other.logTime())
                && one.root().equals(other.root())
                && one.access().equals(other.access());
    }

    private static boolean isSame(MvccState one, MvccState other) {
        return one.revision() == other.revision() && one.digest() == other.digest();
    }

    private WriteNode after(WriteNode previous, SimulatedHistory history, long index) {
        byte[] entry = history.log().payloadAt(index);
        List<Command> commands =
                Operation.decode(entry) instanceof Operation.Batch batch ? batch.takeCommands() : List.of();
        if (commands.stream()
                .noneMatch(each -> each instanceof KeyCommand
                        || each instanceof Command.ChangeAccess
                        || each instanceof Command.V3)) {
            return previous;
        }
        return previous.followedBy(
                entry,
                () -> create(previous, "entry " + index + " of " + history, hasEffect(history.log(), index, commands)));
    }

    private static boolean hasEffect(CommittedLog log, long index, List<Command> commands) {
        StoreImage before = log.imageAt(index - 1);
        StoreImage after = Objects.requireNonNull(log.imageAt(index));
        return before == null
                || !before.access().equals(after.access())
                || (commands.stream().anyMatch(KeyCommand.class::isInstance)
                        && !before.root().equals(after.root()))
                || log.v3().changesKeysForClient(index);
    }

    private WriteNode create(WriteNode previous, String text, boolean hasEffect) {
        effective.set(texts.size(), hasEffect);
        texts.add(text);
        return new WriteNode(previous, texts.size() - 1);
    }
}
