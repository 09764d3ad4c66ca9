package io.muster.keyspace.reboot;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.reboot.LockOutcome.Reason;
import io.muster.keyspace.reboot.LockOutcome.Refused;
import io.muster.keyspace.wire.V2Request;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Refuses reboots that would cost the keyspace its quorum, whatever group the machines are in. A machine's id rarely
/// tells which member runs there, so each machine with members leaves a note of them when it asks.
final class Safeguard {
    // Hidden, for it is no lock. Below it is a key for each machine, with ids between commas.
    private static final Key NOTES = RebootLock.ALL.child("_members");

    private final Function<KeyCommand, CompletableFuture<Outcome>> submit;
    private final Function<Read, CompletableFuture<Outcome>> get;

    Safeguard(Function<KeyCommand, CompletableFuture<Outcome>> submit, Function<Read, CompletableFuture<Outcome>> get) {
        this.submit = submit;
        this.get = get;
    }

    /// Leaves a note of the machine's members, if it has any.
    CompletableFuture<Optional<Refused>> note(String machine, Quorum quorum) {
        List<String> members = quorum.here();
        return members.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : submit.apply(new Command.Set(note(machine), false, String.join(",", members), null, false))
                        .thenApply(written -> written instanceof Failure failure
                                ? Optional.of(RebootLock.unavailable(failure))
                                : Optional.empty());
    }

    /// The reason why the machine must not reboot now.
    CompletableFuture<Optional<Refused>> objection(String machine, Quorum quorum) {
        return read(RebootLock.ALL).thenCompose(locks -> read(NOTES).thenApply(notes -> {
            if (locks instanceof Failure failure && !isMissing(failure)) {
                return Optional.of(RebootLock.unavailable(failure));
            }
            if (notes instanceof Failure failure && !isMissing(failure)) {
                return Optional.of(RebootLock.unavailable(failure));
            }
            Set<String> others = holders(locks);
            others.remove(machine);
            return quorum.objection(others, machine, members(notes, machine, others))
                    .map(reason -> new Refused(Reason.UNSAFE, reason));
        }));
    }

    private static Key note(String machine) {
        return NOTES.child(V2Request.encodeField(machine));
    }

    private CompletableFuture<Outcome> read(Key key) {
        return get.apply(new Read(key, true, false, Read.Consistency.LINEARIZABLE));
    }

    private static boolean isMissing(Failure failure) {
        return failure.code() == ErrorCode.KEY_NOT_FOUND;
    }

    private static Set<String> holders(Outcome locks) {
        Set<String> holders = new TreeSet<>();
        if (locks instanceof Event event) {
            LockStatus.below(event.node())
                    .forEach(lock -> holders.addAll(lock.semaphore().holders()));
        }
        return holders;
    }

    private static Map<String, Set<String>> members(Outcome notes, String machine, Set<String> others) {
        Map<Key, String> machines = new TreeMap<>();
        machines.put(note(machine), machine);
        others.forEach(other -> machines.put(note(other), other));
        Map<String, Set<String>> members = new TreeMap<>();
        if (notes instanceof Event event) {
            for (Node note : event.node().nodes()) {
                String owner = machines.get(note.key());
                if (owner != null && note.value() != null) {
                    members.put(owner, Set.copyOf(List.of(note.value().split(","))));
                }
            }
        }
        return members;
    }
}
