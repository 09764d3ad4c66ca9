package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.muster.common.admission.Allowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The messages of a stream that wait for their turn. Small ones are encoded at once, and leave in batches. Not
/// thread-safe.
final class ResponseQueue {
    /// A stream is ready for more below this size, and a larger message is sent in slices.
    static final int READY_BYTES = 64 << 10;

    // The heap around a queued message.
    private static final int OVERHEAD_BYTES = 96;

    /// What is sent in one step.
    sealed interface Step {
        /// Small messages.
        ///
        /// @param bytes what they hold of the call's allowance
        record Batch(List<ByteString> messages, long bytes) implements Step {}

        record Slices(Outgoing.Sliced message) implements Step {}
    }

    private final Allowance output;
    private final Queue<Step> steps = new ArrayDeque<>(1);
    private List<ByteString> batch = new ArrayList<>();
    private long batchBytes;

    ResponseQueue(Allowance output) {
        this.output = output;
    }

    /// False if the budget has no room for it.
    boolean add(MessageLite message) {
        int size = message.getSerializedSize();
        if (!output.grow(memory(size))) {
            return false;
        }
        append(message.toByteString());
        return true;
    }

    /// Never fails: without room to keep it, the message is sent in slices.
    void add(Outgoing.Sliced message) {
        if (message.isInMemory() && message.size() <= READY_BYTES && output.growIfPlenty(memory(message.size()))) {
            try (message) {
                append(message.next(READY_BYTES));
            }
        } else {
            endBatch();
            steps.add(new Step.Slices(message));
        }
    }

    boolean isEmpty() {
        return steps.isEmpty() && batch.isEmpty();
    }

    /// Whether any message is not in memory.
    boolean needsDisk() {
        return steps.stream().anyMatch(ResponseQueue::needsDisk);
    }

    static boolean needsDisk(@Nullable Step step) {
        return step instanceof Step.Slices slices && !slices.message().isInMemory();
    }

    /// The memory of the small messages, or more than [#READY_BYTES] behind a large one.
    long bytes() {
        return batchBytes + (steps.isEmpty() ? 0 : READY_BYTES);
    }

    @Nullable
    Step poll() {
        if (steps.isEmpty()) {
            endBatch();
        }
        return steps.poll();
    }

    void clear() {
        for (Step step = poll(); step != null; step = poll()) {
            switch (step) {
                case Step.Batch dropped -> output.shrink(dropped.bytes());
                case Step.Slices dropped -> dropped.message().close();
            }
        }
    }

    private void append(ByteString message) {
        batch.add(message);
        batchBytes += memory(message.size());
    }

    private void endBatch() {
        if (!batch.isEmpty()) {
            steps.add(new Step.Batch(batch, batchBytes));
            batch = new ArrayList<>();
            batchBytes = 0;
        }
    }

    private static long memory(long size) {
        return SliceSender.PREFIX_BYTES + size + OVERHEAD_BYTES;
    }
}
