package io.muster.member;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;

/// Clients that write in every way there is: new keys, values that replace each other one by one, queues, removals.
/// Up to a number of them wait for their answers at a time.
final class Crowd {
    private static final int AT_A_TIME = 24;
    private static final int REGISTERS = 4;
    private static final Key QUEUE = Key.of("/queue");
    private static final String LARGE = "x".repeat(400);

    private final Ledger ledger;
    private final RandomGenerator random;
    private final Queue<CompletableFuture<Outcome>> waiting = new ArrayDeque<>();

    // The value each register has as far as is known, empty when it is not; those that are being changed are absent.
    private final Map<Key, String> registers = new ConcurrentHashMap<>();
    private final Queue<Key> removable = new ConcurrentLinkedQueue<>();
    private int asked;

    Crowd(Ledger ledger, RandomGenerator random) {
        this.ledger = ledger;
        this.random = random;
        forgetAnswers();
    }

    /// Nobody waits for an answer any more.
    void forgetAnswers() {
        waiting.clear();
        for (int i = 0; i < REGISTERS; i++) {
            registers.put(Key.of("/register-" + i), "");
        }
    }

    /// How many changes were asked for so far.
    int asked() {
        return asked;
    }

    /// Has a member make one more change, and lets a moment pass when many wait for an answer.
    void write(Keyspace member) {
        waiting.add(change(member));
        waiting.removeIf(CompletableFuture::isDone);
        if (waiting.size() > AT_A_TIME) {
            TestCluster.pause();
        }
    }

    /// Has a member make one more change, and waits for the answer. Returns whether the change was acknowledged.
    boolean isServedBy(Keyspace member) {
        return TestCluster.await(change(member)) instanceof Event;
    }

    private CompletableFuture<Outcome> change(Keyspace member) {
        String value = asked + LARGE;
        Key fresh = Key.of("/key-" + asked);
        asked++;
        return switch (random.nextInt(8)) {
            case 0, 1 -> ledger.ask(member, new Command.CreateInOrder(QUEUE, false, value, null));
            case 2, 3, 4 -> replace(member, Key.of("/register-" + random.nextInt(REGISTERS)), value);
            case 5 -> remove(member, fresh, value);
            case 6 -> ledger.ask(member, new Command.Create(fresh, false, value, null));
            default -> create(member, fresh, value);
        };
    }

    private CompletableFuture<Outcome> create(Keyspace member, Key key, String value) {
        return ledger.ask(member, new Command.Set(key, false, value, null, false))
                .whenComplete((answer, _) -> {
                    if (answer instanceof Event) {
                        removable.add(key);
                    }
                });
    }

    private CompletableFuture<Outcome> replace(Keyspace member, Key register, String value) {
        String present = registers.remove(register);
        if (present == null) {
            return create(member, Key.of("/instead-" + asked), value);
        }
        KeyCommand command = present.isEmpty()
                ? new Command.Set(register, false, value, null, false)
                : new Command.CompareAndSwap(register, value, null, new Condition(present, 0), false);
        return ledger.ask(member, command)
                .whenComplete((answer, _) -> registers.put(register, answer instanceof Event ? value : ""));
    }

    private CompletableFuture<Outcome> remove(Keyspace member, Key fresh, String value) {
        Key key = removable.poll();
        return key == null ? create(member, fresh, value) : ledger.ask(member, new Command.Delete(key, false, false));
    }
}
