package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The bounds of operations without an answer, which keep the search small.
///
/// No value is written twice, and every acknowledged operation reveals the previous value. If an operation found
/// a value, the write of that value took effect before the operation returned. A value that no operation found
/// can be ignored. Only unanswered operations can have followed its write directly, and they lead to the same
/// state without it. Deletes leave no value, and stay open.
final class OpenOutcomes {
    private OpenOutcomes() {}

    /// The relevant operations of one key, each with the latest time of its effect.
    static List<Operation> bound(List<Operation> operations) {
        Map<String, Long> found = new HashMap<>();
        for (Operation operation : operations) {
            if (operation.effect() instanceof Effect.Known known && known.before() != null) {
                found.merge(known.before(), operation.returned(), Math::min);
            }
        }
        List<Operation> bounded = new ArrayList<>();
        for (Operation operation : operations) {
            switch (operation.effect()) {
                case Effect.Known _, Effect.MaybeDelete _ -> bounded.add(operation);
                case Effect.MaybeSet set -> addIfFound(operation, found.get(set.value()), bounded);
                case Effect.MaybeSwap swap -> addIfFound(operation, found.get(swap.value()), bounded);
            }
        }
        return bounded;
    }

    private static void addIfFound(Operation operation, @Nullable Long returned, List<Operation> bounded) {
        if (returned != null) {
            bounded.add(operation.returnedBy(returned));
        }
    }
}
