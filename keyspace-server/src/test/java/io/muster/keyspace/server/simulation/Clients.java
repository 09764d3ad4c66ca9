package io.muster.keyspace.server.simulation;

import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.server.log.SnapshotContent;
import io.muster.keyspace.server.raft.Member;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The clients of a simulated cluster. Each answer is compared with what the members agreed on: whatever is
/// acknowledged is there, once; a linearizable read is never behind an earlier answer; a watch sees every
/// event once and in order.
final class Clients {
    private final World world;
    private final List<Runnable> unchecked = new ArrayList<>();
    private final Map<Long, Follower> followers = new HashMap<>();

    // When the time of a value is over at the earliest.
    private final Map<String, Long> lifetimes = new HashMap<>();
    private int examined;
    private boolean clocksWereWrong;

    // The highest store index that any client was told of, by answers that promise as much.
    private long told;
    private long acknowledged;

    Clients(World world) {
        this.world = world;
    }

    /// The number of acknowledged operations.
    long acknowledged() {
        return acknowledged;
    }

    /// Writes by way of a member, if that runs.
    ///
    /// @param goes the earliest millisecond at which it may expire
    void write(SimulatedMember at, KeyCommand command, long goes) {
        long floor = told;
        world.tell("member " + at.id() + " is asked: " + command);
        lifetimes.put(valueOf(command), TimeUnit.MILLISECONDS.toNanos(goes));
        var _ = at.member()
                .keyspace()
                .submit(command)
                .thenAccept(outcome -> later(() -> {
                    if (outcome instanceof Event event) {
                        world.tell("it is acknowledged at index " + event.index() + ": " + text(command));
                        mustBeThere(command, event, floor);
                    } else {
                        mustBeRecent((Failure) outcome, floor);
                    }
                }));
    }

    /// Reads what every acknowledged write is in.
    void read(SimulatedMember at, Key key) {
        long floor = told;
        Read read = new Read(key, false, false, Read.Consistency.LINEARIZABLE);
        var _ = at.member().keyspace().get(read).thenAccept(outcome -> later(() -> mustBeState(key, outcome, floor)));
    }

    /// Changes something other than keys.
    void change(CompletableFuture<CommandOutcome> change) {
        long floor = told;
        var _ = change.thenAccept(outcome -> later(() -> {
            if (outcome instanceof Failure failure) {
                mustBeRecent(failure, floor);
            } else {
                acknowledge(outcome.index());
            }
        }));
    }

    /// Asks a member for its whole state.
    void backUp(SimulatedMember at) {
        var _ = at.member().state().thenAccept(state -> {
            long applied = at.applied();
            later(() -> mustBeEqual(at, state, applied));
        });
    }

    /// Follows all changes on a member that has just started.
    void started(SimulatedMember member) {
        Follower follower = followers.computeIfAbsent(member.id(), _ -> new Follower());
        follower.follow(member);
    }

    /// From now on, keys may go too early.
    void trustNoClock() {
        clocksWereWrong = true;
    }

    /// Compares the answers that have come, and what the members agreed on.
    void check() {
        List<Event> events = world.committed().events();
        while (examined < events.size()) {
            mustBeInTime(events.get(examined++));
        }
        if (!unchecked.isEmpty()) {
            List<Runnable> checks = List.copyOf(unchecked);
            unchecked.clear();
            checks.forEach(Runnable::run);
        }
    }

    /// Compares a member's whole state with that of the log.
    void mustBeEqual(SimulatedMember member, SnapshotContent state, long applied) {
        StoreImage image = world.committed().imageAt(applied);
        if (image == null) {
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            state.writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!Arrays.equals(StoreImages.encode(image), bytes.toByteArray())) {
            throw new Violation("the state of member " + member.id() + " after entry " + applied
                    + " is not the one that follows from the log");
        }
    }

    /// Whether a member's watch has told all events.
    boolean hasToldAll(SimulatedMember member) {
        Follower follower = followers.get(member.id());
        return follower != null && follower.next >= world.committed().events().size();
    }

    private void later(Runnable check) {
        unchecked.add(check);
    }

    private void acknowledge(long index) {
        told = Math.max(told, index);
        acknowledged++;
    }

    private void mustBeInTime(Event event) {
        Node gone = event.prevNode();
        if (event.action() == Action.EXPIRE && !clocksWereWrong && gone != null) {
            long early =
                    lifetimes.getOrDefault(gone.value(), 0L) - world.timeline().nanos();
            if (early > 0) {
                throw new Violation("the key " + gone.key().path() + " with the value " + gone.value() + " went "
                        + TimeUnit.NANOSECONDS.toMillis(early) + " ms too early");
            }
        }
    }

    private void mustBeThere(KeyCommand command, Event event, long floor) {
        Event there = world.committed().eventAt(event.index());
        if (there == null || !isSame(there, event) || !isOf(command, there)) {
            throw new Violation("the write of " + text(command) + " was acknowledged at index " + event.index()
                    + ", where there is " + (there == null ? "nothing" : text(there)));
        }
        if (event.index() <= floor) {
            throw new Violation("the write of " + text(command) + " got index " + event.index()
                    + " after a client had been told of index " + floor);
        }
        acknowledge(event.index());
    }

    private void mustBeRecent(Failure failure, long floor) {
        if (failure.code() != ErrorCode.RAFT_INTERNAL && failure.index() < floor) {
            throw new Violation(
                    "an answer of index " + failure.index() + " came after a client had been told of index " + floor);
        }
    }

    private void mustBeState(Key key, Outcome outcome, long floor) {
        if (outcome instanceof Failure failure) {
            mustBeRecent(failure, floor);
            if (failure.code() != ErrorCode.KEY_NOT_FOUND) {
                return;
            }
        }
        if (outcome.index() < floor) {
            throw new Violation("a linearizable read of " + key.path() + " told of index " + outcome.index()
                    + " after a client had been told of index " + floor);
        }
        Tree there = world.committed().at(key, outcome.index());
        String expected = there instanceof Tree.File file ? file.value() : null;
        String seen = outcome instanceof Event event ? event.node().value() : null;
        if (!Objects.equals(expected, seen) || (there != null) != (outcome instanceof Event)) {
            throw new Violation("a read of " + key.path() + " at index " + outcome.index() + " showed " + seen
                    + " instead of " + expected);
        }
        acknowledge(outcome.index());
    }

    private static boolean isSame(Event one, Event other) {
        return one.action() == other.action()
                && one.node().key().equals(other.node().key())
                && Objects.equals(one.node().value(), other.node().value())
                && one.node().modifiedIndex() == other.node().modifiedIndex()
                && one.node().createdIndex() == other.node().createdIndex();
    }

    private static boolean isOf(KeyCommand command, Event event) {
        String value = valueOf(command);
        return value.isEmpty() || value.equals(event.node().value());
    }

    private static String valueOf(KeyCommand command) {
        return switch (command) {
            case Command.Create create -> create.value();
            case Command.CreateInOrder create -> create.value();
            case Command.Set set -> set.value();
            case Command.Update update -> update.value();
            case Command.CompareAndSwap swap -> swap.value();
            case Command.Delete _, Command.CompareAndDelete _ -> "";
        };
    }

    private static String text(KeyCommand command) {
        return valueOf(command).isEmpty() ? command.toString() : valueOf(command);
    }

    private static String text(Event event) {
        return event.action() + " " + event.node().key().path() + " "
                + event.node().value();
    }

    /// The client that follows all changes on one member, also over its restarts.
    private final class Follower {
        // The number of events that it was told.
        private int next;
        private long lastIndex;

        void follow(SimulatedMember member) {
            if (!member.isRunning()) {
                return;
            }
            Watch watch = member.member()
                    .keyspace()
                    .watch(new WatchRequest(Key.ROOT, true, false, lastIndex + 1), new Watch.Listener() {
                        @Override
                        public void onEvent(Event event) {
                            told(member, event);
                        }

                        @Override
                        public void onClosed(String reason) {
                            askAgain(member);
                        }
                    });
            if (watch instanceof Watch.Answered answered) {
                told(member, answered.event());
                askAgain(member);
            } else if (watch instanceof Watch.Refused) {
                // It was away for so long that it has to begin anew.
                lastIndex = member.member().keyspace().index();
                later(() -> next = afterIndex(lastIndex));
                askAgain(member);
            }
        }

        private void askAgain(SimulatedMember member) {
            Member asked = member.member();
            world.timeline().after(1_000, () -> {
                if (member.isRunning() && member.member() == asked) {
                    follow(member);
                    check();
                }
            });
        }

        private void told(SimulatedMember member, Event event) {
            lastIndex = event.index();
            later(() -> mustBeNext(member, event));
        }

        private void mustBeNext(SimulatedMember member, Event event) {
            List<Event> events = world.committed().events();
            Event expected = next < events.size() ? events.get(next) : null;
            if (expected == null || expected.index() != event.index() || !isSame(expected, event)) {
                throw new Violation("a watch on member " + member.id() + " was told of " + text(event) + " at index "
                        + event.index() + " instead of " + expectedText(expected));
            }
            next++;
        }

        private String expectedText(@Nullable Event expected) {
            return expected == null ? "nothing" : text(expected) + " at index " + expected.index();
        }

        private int afterIndex(long index) {
            List<Event> events = world.committed().events();
            int count = events.size();
            while (count > 0 && events.get(count - 1).index() > index) {
                count--;
            }
            return count;
        }
    }
}
