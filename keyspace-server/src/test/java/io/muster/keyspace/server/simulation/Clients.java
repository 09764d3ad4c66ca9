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
import io.muster.keyspace.fixture.StoreImages;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.keyspace.wire.V3Header;
import io.muster.member.MemberProbe;
import io.muster.storage.SnapshotContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The clients of a simulated cluster. Each answer is compared with the history of the member that gave it:
/// whatever is acknowledged is there, once; a linearizable read is never behind an earlier answer; a watch sees
/// every event once and in order.
final class Clients {
    private final World world;
    private final List<Runnable> unchecked = new ArrayList<>();
    private final Map<SimulatedHistory, Seen> seen = new LinkedHashMap<>();

    // When the time of a value is over at the earliest.
    private final Map<String, Long> lifetimes = new HashMap<>();
    private boolean clocksWereWrong;
    private boolean mayFail = true;
    private long acknowledged;

    /// What the clients have seen of one history.
    private static final class Seen {
        final Map<Long, WatchClient> watches = new HashMap<>();
        // The highest store index that any client was told of, by answers that promise as much.
        long told;
        int examined;
    }

    /// The circumstances of an answer.
    ///
    /// @param floor the highest index of that history that a client was told of before the request
    private record Answer(SimulatedHistory history, long floor) {}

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
    CompletableFuture<Outcome> write(SimulatedMember at, KeyCommand command, long goes) {
        world.tell("member " + at.id() + " is asked: " + command);
        lifetimes.put(valueOf(command), TimeUnit.MILLISECONDS.toNanos(goes));
        CompletableFuture<Outcome> response =
                MemberProbe.keyspaceOf(at.member()).submit(command);
        await(at, response, (outcome, answer) -> {
            if (outcome instanceof Event event) {
                world.tell("it is acknowledged at index " + event.index() + ": " + text(command));
                mustBeThere(command, event, answer);
            } else {
                mustBeRecent((Failure) outcome, answer.floor());
            }
        });
        return response;
    }

    /// Reads what every acknowledged write is in.
    void read(SimulatedMember at, Key key) {
        Read read = new Read(key, false, false, Read.Consistency.LINEARIZABLE);
        await(
                at,
                MemberProbe.keyspaceOf(at.member()).get(read),
                (outcome, answer) -> mustBeState(key, outcome, answer));
    }

    /// Changes something other than keys.
    void change(SimulatedMember at, CompletableFuture<CommandOutcome> change) {
        await(at, change, (outcome, answer) -> {
            if (outcome instanceof Failure failure) {
                mustBeRecent(failure, answer.floor());
            } else {
                acknowledge(outcome.index(), answer);
            }
        });
    }

    // A member without a log may still join any history, so only the answer tells which one counts.
    private <T> void await(SimulatedMember at, CompletableFuture<T> request, BiConsumer<T, Answer> check) {
        Map<SimulatedHistory, Long> floors = new HashMap<>();
        seen.forEach((history, of) -> floors.put(history, of.told));
        var _ = request.thenAccept(outcome -> {
            SimulatedHistory history = at.history();
            Answer answer = new Answer(history, floors.getOrDefault(history, 0L));
            later(() -> check.accept(outcome, answer));
        });
    }

    /// Asks a member for its whole state, and compares it with that of the log.
    ///
    /// @param then gets the state
    void backUp(SimulatedMember at, Consumer<SavedState> then) {
        long before = at.applied();
        var _ = at.member().state().thenAccept(state -> {
            long applied = at.applied();
            SimulatedHistory history = at.history();
            byte[] bytes = bytesOf(state);
            later(() -> {
                if (history.log().imageAt(applied) != null) {
                    then.accept(SavedState.of(mustBeOneOf(history.log(), at, bytes, before, applied), bytes));
                }
            });
        });
    }

    /// Watches all changes on a running member that has state of its history.
    void watch(SimulatedMember member) {
        seen(member.history())
                .watches
                .computeIfAbsent(member.id(), _ -> new WatchClient(world, member, member.history()))
                .connect();
    }

    /// From now on, the cluster must serve every request.
    void expectNoFailure() {
        mayFail = false;
    }

    /// From now on, keys may go too early.
    void trustNoClock() {
        clocksWereWrong = true;
    }

    boolean trustsClocks() {
        return !clocksWereWrong;
    }

    /// Compares the answers that have come, and what the members agreed on.
    void check() {
        for (SimulatedHistory history : world.histories().all()) {
            List<Event> events = history.log().events();
            Seen of = seen(history);
            while (of.examined < events.size()) {
                mustBeInTime(events.get(of.examined++));
            }
        }
        if (!unchecked.isEmpty()) {
            List<Runnable> checks = List.copyOf(unchecked);
            unchecked.clear();
            checks.forEach(Runnable::run);
        }
    }

    private static byte[] bytesOf(SnapshotContent state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            state.writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            state.release();
        }
        return bytes.toByteArray();
    }

    // A state with a v3 store waits for that store, while the member applies further entries.
    private static StoreImage mustBeOneOf(
            CommittedLog log, SimulatedMember member, byte[] state, long first, long last) {
        V3Header header = V3Header.decode(state).orElse(null);
        byte[] v2 = header == null
                ? state
                : Arrays.copyOfRange(state, V3Header.LENGTH, V3Header.LENGTH + (int) header.v2Bytes(state.length));
        for (long index = last; index >= (header == null ? last : first); index--) {
            StoreImage image = log.imageAt(index);
            if (image != null && Arrays.equals(StoreImages.encode(image), v2)) {
                return image;
            }
        }
        throw new Violation("the state of member " + member.id() + " after entry " + last
                + " is not the one that follows from the log");
    }

    /// Whether a member's watch has told all events.
    boolean hasToldAll(SimulatedMember member) {
        WatchClient watch = seen(member.history()).watches.get(member.id());
        return watch != null && watch.hasSeenAll();
    }

    private Seen seen(SimulatedHistory history) {
        return seen.computeIfAbsent(history, _ -> new Seen());
    }

    /// Runs a check after the present task, when the log has what the member has applied.
    void later(Runnable check) {
        unchecked.add(check);
    }

    private void acknowledge(long index, Answer answer) {
        Seen of = seen(answer.history());
        of.told = Math.max(of.told, index);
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

    private void mustBeThere(KeyCommand command, Event event, Answer answer) {
        long floor = answer.floor();
        Event there = answer.history().log().eventAt(event.index());
        if (there == null || !isSame(there, event) || !isOf(command, there)) {
            throw new Violation("the write of " + text(command) + " was acknowledged at index " + event.index()
                    + ", where there is " + (there == null ? "nothing" : text(there)));
        }
        if (event.index() <= floor) {
            throw new Violation("the write of " + text(command) + " got index " + event.index()
                    + " after a client had been told of index " + floor);
        }
        acknowledge(event.index(), answer);
    }

    private void mustBeRecent(Failure failure, long floor) {
        if (failure.code() == ErrorCode.RAFT_INTERNAL && !mayFail) {
            throw new Violation("a request failed although the cluster has no fault that explains it: " + failure);
        }
        if (failure.code() != ErrorCode.RAFT_INTERNAL && failure.index() < floor) {
            throw new Violation(
                    "an answer of index " + failure.index() + " came after a client had been told of index " + floor);
        }
    }

    private void mustBeState(Key key, Outcome outcome, Answer answer) {
        long floor = answer.floor();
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
        Tree there = answer.history().log().at(key, outcome.index());
        String expected = there instanceof Tree.File file ? file.value() : null;
        String seen = outcome instanceof Event event ? event.node().value() : null;
        if (!Objects.equals(expected, seen) || (there != null) != (outcome instanceof Event)) {
            throw new Violation("a read of " + key.path() + " at index " + outcome.index() + " showed " + seen
                    + " instead of " + expected);
        }
        acknowledge(outcome.index(), answer);
    }

    static boolean isSame(Event one, Event other) {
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

    static String text(Event event) {
        return event.action() + " " + event.node().key().path() + " "
                + event.node().value();
    }
}
