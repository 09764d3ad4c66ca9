package io.muster.bench.chaos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The linearizability check of one key's operations. It searches for an order that explains every answer, in
/// which each operation takes effect at one moment between its sending and its return.
///
/// This is the search of Wing and Gong with Lowe's memory, run forward in time. At each return, a [Way] stands
/// for every possible order of the pending operations so far; equal ways are merged. Ways in which the returning
/// operation had no effect are dropped. If none is left, there is no order. Keys are independent (locality), so
/// each is searched alone.
final class LinearizabilityCheck {
    private static final int WAYS_MAX = 200_000;
    private static final int STORY_LENGTH = 25;

    /// One possible state so far.
    ///
    /// @param value the current value of the key
    /// @param done the pending operations that have taken effect
    private record Way(@Nullable String value, Set<Operation> done) {
        Way after(Operation operation, @Nullable String next) {
            Set<Operation> more = new HashSet<>(done);
            more.add(operation);
            return new Way(next, more);
        }

        Way without(Operation returned) {
            Set<Operation> less = new HashSet<>(done);
            less.remove(returned);
            return new Way(value, less);
        }
    }

    private record Moment(long time, boolean isReturn, Operation operation) {}

    private final List<Operation> pending = new ArrayList<>();
    private final int waysMax;
    private int openDeletes;

    // Each way with its number of open deletes. Fewer are never worse, since all open deletes are equal.
    private Map<Way, Integer> ways = new HashMap<>(Map.of(new Way(null, Set.of()), 0));

    private LinearizabilityCheck(int waysMax) {
        this.waysMax = waysMax;
    }

    /// Checks the operations of one key, which did not exist at first.
    static Verdict of(List<Operation> operations) {
        return of(operations, WAYS_MAX);
    }

    static Verdict of(List<Operation> operations, int waysMax) {
        return new LinearizabilityCheck(waysMax).search(OpenOutcomes.bound(operations));
    }

    private Verdict search(List<Operation> operations) {
        List<Moment> moments = new ArrayList<>();
        for (Operation operation : operations) {
            moments.add(new Moment(operation.invoked(), false, operation));
            if (!operation.isOpen()) {
                moments.add(new Moment(operation.returned(), true, operation));
            }
        }
        // Equal times count as concurrent. A read that bounds a write returns before it, since a reader of the
        // violation looks for the read.
        moments.sort(Comparator.comparingLong(Moment::time)
                .thenComparing(Moment::isReturn)
                .thenComparing(moment -> !(moment.operation().effect() instanceof Effect.Known)));
        Deque<Operation> recent = new ArrayDeque<>();
        for (Moment moment : moments) {
            Operation operation = moment.operation();
            if (moment.isReturn()) {
                Map<Way, Integer> before = ways;
                if (!follow(operation)) {
                    return new Verdict.Undecided("more than " + waysMax + " ways to explain " + operation);
                }
                if (ways.isEmpty()) {
                    return new Verdict.Violated(operation, story(operation, before, recent));
                }
                pending.remove(operation);
                recent.addLast(operation);
                if (recent.size() > STORY_LENGTH) {
                    recent.removeFirst();
                }
            } else if (operation.effect() instanceof Effect.MaybeDelete) {
                openDeletes++;
            } else {
                pending.add(operation);
            }
        }
        return new Verdict.Linearizable();
    }

    // Extends every way until the returning operation has taken effect. Returns false when there are too many.
    private boolean follow(Operation returning) {
        Map<Way, Integer> arrived = new HashMap<>();
        Map<Way, Integer> seen = new HashMap<>(ways);
        Deque<Way> left = new ArrayDeque<>(ways.keySet());
        while (!left.isEmpty()) {
            Way way = left.removeLast();
            int deletes = Objects.requireNonNull(seen.get(way));
            if (way.done().contains(returning)) {
                arrived.merge(way.without(returning), deletes, Math::min);
                continue;
            }
            for (Operation next : pending) {
                if (!way.done().contains(next) && isPossible(next.effect(), way.value())) {
                    visit(way.after(next, after(next.effect())), deletes, seen, left);
                }
            }
            if (way.value() != null && deletes < openDeletes) {
                visit(new Way(null, way.done()), deletes + 1, seen, left);
            }
            if (seen.size() > waysMax) {
                return false;
            }
        }
        ways = arrived;
        return true;
    }

    private static void visit(Way way, int deletes, Map<Way, Integer> seen, Deque<Way> left) {
        Integer known = seen.get(way);
        if (known == null || deletes < known) {
            seen.put(way, deletes);
            left.addLast(way);
        }
    }

    private static boolean isPossible(Effect effect, @Nullable String value) {
        return switch (effect) {
            case Effect.Known known -> Objects.equals(known.before(), value);
            case Effect.MaybeSwap swap -> swap.expected().equals(value);
            case Effect.MaybeSet _, Effect.MaybeDelete _ -> true;
        };
    }

    private static @Nullable String after(Effect effect) {
        return switch (effect) {
            case Effect.Known known -> known.after();
            case Effect.MaybeSet set -> set.value();
            case Effect.MaybeSwap swap -> swap.value();
            case Effect.MaybeDelete _ -> null;
        };
    }

    private String story(Operation culprit, Map<Way, Integer> before, Deque<Operation> recent) {
        String values = before.keySet().stream()
                .map(way -> String.valueOf(way.value()))
                .distinct()
                .collect(Collectors.joining(", "));
        return "no order explains " + culprit + "\n  possible values before it: " + values + "\n  pending then:\n"
                + lines(pending) + "  returned before, the last ones:\n" + lines(recent);
    }

    private static String lines(Iterable<Operation> operations) {
        StringBuilder text = new StringBuilder();
        operations.forEach(operation -> text.append("    ").append(operation).append('\n'));
        return text.toString();
    }
}
