package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a new history must take over from the previous one: its state at one moment of a period. So every write
/// that was acknowledged before the period is kept, and none that was sent after it. Times are those of
/// [System#nanoTime].
record Inheritance(long from, long to) {
    private static final int OPERATOR = -3;

    /// Adds the first state of the new history to the operations of both: to the previous one as a read during
    /// this period, which its linearizability check must explain, and to the new one as the initial values.
    ///
    /// @param nodes the first state, by key
    /// @param index the first index of the new history
    void transfer(Map<String, JsonNode> nodes, long index, Evidence previous, History next) {
        List<Operation> acknowledged = previous.history().acknowledged();
        long newest = nodes.values().stream()
                .mapToLong(node -> node.path("modifiedIndex").asLong())
                .max()
                .orElse(0);
        // A state that contains one write contains all with lower indexes, whatever their keys.
        long earliest = acknowledged.stream()
                .filter(operation -> operation.index() > 0 && operation.index() <= newest)
                .mapToLong(Operation::invoked)
                .reduce(from, Math::max);
        long now = System.nanoTime();
        for (String key : previous.history().byKey().keySet()) {
            JsonNode node = nodes.get(key);
            String value = node == null ? null : node.path("value").textValue();
            Effect read = new Effect.Known(value, value, 0);
            previous.history().add(new Operation(OPERATOR, key, Math.min(earliest, to), to, read));
            next.add(new Operation(OPERATOR, key, now, now, new Effect.Known(null, value, 0)));
        }
        checkQueue(nodes.keySet(), newest, previous);
        long used = acknowledged.stream().mapToLong(Operation::index).max().orElse(0);
        if (index < used) {
            previous.violations().add("a new history reuses indexes: it begins at " + index + ", below " + used);
        }
    }

    // The linearizability check omits the queue's keys.
    private void checkQueue(Set<String> present, long newest, Evidence previous) {
        Set<String> mayBeTaken = new HashSet<>();
        List<Operation> queue = previous.history().ofQueue();
        queue.stream()
                .filter(operation -> !isPush(operation) && operation.invoked() <= to)
                .forEach(operation -> mayBeTaken.add(operation.key()));
        for (Operation operation : queue) {
            boolean kept = operation.returned() < from || (operation.index() > 0 && operation.index() <= newest);
            boolean isPresent = present.contains(operation.key());
            boolean missing = kept && isPush(operation) && !isPresent && !mayBeTaken.contains(operation.key());
            boolean surplus = isPresent && (isPush(operation) ? operation.invoked() > to : kept);
            if (missing || surplus) {
                previous.violations().add("a new history has the wrong queue, given " + operation);
            }
        }
    }

    private static boolean isPush(Operation operation) {
        return operation.effect() instanceof Effect.Known known && known.after() != null;
    }
}
