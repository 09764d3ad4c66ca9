package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.keyspace.Action;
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
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// What clients asked of a group and what they were told, to be compared with what its members say happened: each
/// change that was acknowledged is there, once, at its index, and nothing is that was refused or never asked for.
///
/// No two writes may have the same value, and no key may be deleted twice.
final class Ledger {
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final NavigableMap<Long, Change> told = new ConcurrentSkipListMap<>();
    private final List<String> outOfOrder = new CopyOnWriteArrayList<>();
    private final AtomicLong newest = new AtomicLong();

    // What all members have agreed to at former checks: where each change is, and what they led to.
    private final Map<String, Long> places = new HashMap<>();
    private final Map<Key, String> tree = new TreeMap<>();
    private long checked;

    /// An event, short enough to be read among hundreds.
    private record Change(
            Action action,
            Key key,
            String mark,
            long createdIndex,
            @Nullable String before) {
        static Change of(Event event) {
            Node node = event.node();
            Node former = event.prevNode();
            String mark =
                    event.action() == Action.DELETE ? "delete " + node.key().path() : brief(node.value());
            String before = former == null ? null : brief(former.value());
            return new Change(event.action(), node.key(), mark, node.createdIndex(), before);
        }
    }

    /// Has a member make a change, and notes what comes of it.
    CompletableFuture<Outcome> ask(Keyspace member, KeyCommand command) {
        String mark = markOf(command);
        assertTrue(asked.add(mark), () -> "asked for twice: " + mark);
        long before = newest.get();
        return member.submit(command).whenComplete((answer, _) -> {
            if (answer instanceof Event event) {
                acknowledge(event, before);
            } else if (answer instanceof Failure failure && failure.code() != ErrorCode.RAFT_INTERNAL) {
                refused.add(mark);
            }
        });
    }

    /// How many changes were acknowledged so far.
    int acknowledged() {
        return told.size();
    }

    private void acknowledge(Event event, long before) {
        long index = event.node().modifiedIndex();
        Change change = Change.of(event);
        Change other = told.putIfAbsent(index, change);
        if (other != null || index <= before) {
            outOfOrder.add("told of " + change + " at " + index + " after " + (other == null ? before : other));
        }
        newest.accumulateAndGet(index, Math::max);
    }

    /// Compares with what members say, each of which has to have everything. Nobody may write meanwhile.
    void check(TestCluster cluster) {
        assertEquals(List.of(), outOfOrder);
        NavigableMap<Long, Change> agreed = null;
        for (long id : cluster.ids()) {
            Keyspace member = cluster.keyspace(id);
            Event all = everythingOn(member);
            NavigableMap<Long, Change> said = changesOn(member);
            if (agreed == null) {
                agreed = said;
                checkChanges(said, "member " + id);
            }
            assertEquals(agreed, said, () -> "member " + id + " says otherwise than those before it");
            Map<Key, String> found = new TreeMap<>();
            addFiles(all.node(), found);
            assertEquals(tree, found, () -> "what member " + id + " has does not follow from its changes");
        }
        checked = agreed == null || agreed.isEmpty() ? checked : agreed.lastKey();
    }

    private void checkChanges(NavigableMap<Long, Change> said, String by) {
        told.tailMap(checked, false)
                .forEach((index, change) -> assertEquals(
                        change, said.get(index), () -> "acknowledged at " + index + ", and not so on " + by));
        said.forEach((index, change) -> {
            String mark = change.mark();
            assertTrue(asked.contains(mark), () -> "never asked for, and on " + by + ": " + change);
            assertTrue(!refused.contains(mark), () -> "refused, and on " + by + ": " + change);
            Long first = places.put(mark, index);
            assertTrue(first == null, () -> "twice on " + by + ", at " + first + " and " + index + ": " + change);
            if (change.action() == Action.DELETE) {
                tree.remove(change.key());
            } else {
                tree.put(change.key(), mark);
            }
        });
    }

    /// The changes since the last check, by index.
    private NavigableMap<Long, Change> changesOn(Keyspace member) {
        NavigableMap<Long, Change> changes = new TreeMap<>();
        long since = checked + 1;
        while (since <= member.index()) {
            int before = changes.size();
            Watch watch = member.watch(new WatchRequest(Key.of("/"), true, false, since), new Watch.Listener() {
                @Override
                public void onEvent(Event event) {
                    changes.put(event.node().modifiedIndex(), Change.of(event));
                }

                @Override
                public void onClosed(String reason) {}
            });
            switch (watch) {
                case Watch.Answered answered ->
                    changes.put(answered.event().node().modifiedIndex(), Change.of(answered.event()));
                case Watch.Begun begun -> begun.close();
                case Watch.Refused _ -> fail("the history does not reach back to the last check: " + watch);
            }
            if (changes.size() == before) {
                // what is left is no change of keys
                return changes;
            }
            since = changes.lastKey() + 1;
        }
        return changes;
    }

    /// A member that has just started may not know its leader, or lose it once more: it is asked until it answers.
    private static Event everythingOn(Keyspace member) {
        Read all = new Read(Key.of("/"), true, false, Consistency.LINEARIZABLE);
        Event[] answered = new Event[1];
        TestCluster.eventually("all that a member has", () -> {
            if (TestCluster.await(member.get(all)) instanceof Event event) {
                answered[0] = event;
            }
            return answered[0] != null;
        });
        return answered[0];
    }

    private static void addFiles(Node node, Map<Key, String> files) {
        if (!node.dir()) {
            files.put(node.key(), brief(node.value()));
        }
        node.nodes().forEach(child -> addFiles(child, files));
    }

    /// Values differ in their first characters.
    private static String brief(@Nullable String value) {
        return value == null ? "" : value.substring(0, Math.min(value.length(), 12));
    }

    private static String markOf(KeyCommand command) {
        return switch (command) {
            case Command.Create create -> brief(create.value());
            case Command.CreateInOrder create -> brief(create.value());
            case Command.Set set -> brief(set.value());
            case Command.CompareAndSwap swap -> brief(swap.value());
            case Command.Delete delete -> "delete " + delete.key().path();
            default -> throw new IllegalArgumentException("not kept here: " + command);
        };
    }
}
