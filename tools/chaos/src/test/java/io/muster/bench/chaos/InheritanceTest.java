package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The write with index `i` has the value `vi`, and runs from time `10 i` to `10 i + 5`.
class InheritanceTest {
    private static final String QUEUED = WorkQueue.FOLDER + "/2";
    private static final Inheritance DURING_THIRD_AND_FOURTH = new Inheritance(28, 48);

    private final Violations violations = new Violations();
    private final History next = new History();

    @Test
    void anyStateOfThePeriodIsAccepted() {
        assertEquals("", violationsOf(Map.of("/a", 1, QUEUED, 2), 9));
        assertEquals("", violationsOf(Map.of("/a", 3, QUEUED, 2), 9));
        assertEquals("", violationsOf(Map.of("/a", 3, QUEUED, 2, "/b", 4), 9));
    }

    @Test
    void aWriteBeforeThePeriodMustBeKept() {
        assertTrue(violationsOf(Map.of(QUEUED, 2), 9).startsWith("no order explains"));
    }

    @Test
    void aWriteAfterThePeriodMustBeLost() {
        assertTrue(violationsOf(Map.of("/a", 5, QUEUED, 2, "/b", 4), 9).startsWith("no order explains"));
    }

    @Test
    void aWriteMustNotBeKeptWithoutThoseBeforeIt() {
        assertTrue(violationsOf(Map.of("/a", 1, QUEUED, 2, "/b", 4), 9).startsWith("no order explains"));
    }

    @Test
    void aQueuedValueMustBeKept() {
        assertTrue(violationsOf(Map.of("/a", 1), 9).startsWith("a new history has the wrong queue"));
    }

    @Test
    void indexesMustNotBeReused() {
        assertTrue(violationsOf(Map.of("/a", 3, QUEUED, 2), 3).startsWith("a new history reuses indexes"));
    }

    @Test
    void theNewHistoryBeginsWithTheInheritedValues() {
        violationsOf(Map.of("/a", 3, QUEUED, 2), 9);
        assertInstanceOf(Verdict.Linearizable.class, afterReading("v3"));
        assertInstanceOf(Verdict.Violated.class, afterReading("v5"));
    }

    private Verdict afterReading(String value) {
        long later = System.nanoTime() + 1;
        Operation read = new Operation(0, "/a", later, later + 1, new Effect.Known(value, value, 0));
        return LinearizabilityCheck.of(
                List.of(Objects.requireNonNull(next.byKey().get("/a")).getFirst(), read));
    }

    private String violationsOf(Map<String, Integer> state, long firstIndex) {
        Evidence previous = Evidence.begin(0, violations, new OperationCounts(), new WrongClocks());
        List.of(
                        write("/a", null, 1),
                        write(QUEUED, null, 2),
                        write("/a", "v1", 3),
                        write("/b", null, 4),
                        write("/a", "v3", 5))
                .forEach(previous.history()::add);
        Map<String, JsonNode> nodes = new HashMap<>();
        state.forEach((key, index) -> nodes.put(
                key,
                JsonNodeFactory.instance.objectNode().put("value", "v" + index).put("modifiedIndex", index)));
        DURING_THIRD_AND_FOURTH.transfer(nodes, firstIndex, previous, next);
        EvidenceChecks.of(previous);
        return String.join("\n", violations.texts());
    }

    private static Operation write(String key, @Nullable String before, long index) {
        return new Operation(0, key, 10 * index, 10 * index + 5, new Effect.Known(before, "v" + index, index));
    }
}
