package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/// All operations of the clients. Any thread may add one. They are read after the clients have ended.
final class History {
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Queue<RejectedWrite> refusals = new ConcurrentLinkedQueue<>();
    private final LongAdder unknown = new LongAdder();

    void add(Operation operation) {
        if (operation.isOpen()) {
            unknown.increment();
        }
        operations.add(operation);
    }

    void add(RejectedWrite refusal) {
        refusals.add(refusal);
    }

    List<RejectedWrite> refusals() {
        return List.copyOf(refusals);
    }

    long size() {
        return operations.size();
    }

    /// The number of operations without an answer.
    long unknown() {
        return unknown.sum();
    }

    /// The operations with an answer.
    List<Operation> acknowledged() {
        return operations.stream().filter(operation -> !operation.isOpen()).toList();
    }

    /// The operations on keys of the queue.
    List<Operation> ofQueue() {
        return operations.stream()
                .filter(operation -> operation.key().startsWith(WorkQueue.FOLDER))
                .toList();
    }

    /// The operations by key. Keys with names from the store are omitted, since their creation may be unknown.
    Map<String, List<Operation>> byKey() {
        Map<String, List<Operation>> byKey = new TreeMap<>();
        operations.stream()
                .filter(operation -> !operation.key().startsWith(WorkQueue.FOLDER))
                .forEach(operation -> byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>())
                        .add(operation));
        return byKey;
    }
}
