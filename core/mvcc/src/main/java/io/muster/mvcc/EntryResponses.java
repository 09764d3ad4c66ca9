package io.muster.mvcc;

import com.google.protobuf.Message;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.V3Error;
import org.jspecify.annotations.Nullable;

/// Limits the responses of one log entry, which every member builds, also at a replay. Large ones are left incomplete.
///
/// Below cluster version 4, a command that exceeds a limit fails instead, so those limits are part of the
/// log's meaning.
final class EntryResponses implements ResponseMemory {
    static final int MAX_BYTES = 32 << 20;
    static final V3Error TOO_LARGE = new V3Error(
            V3Error.Code.RESOURCE_EXHAUSTED,
            "etcdserver: the response of a write exceeds " + (MAX_BYTES >> 20)
                    + " MiB; omit prev_kv, use smaller ranges, or read in a separate request");

    /// A response up to this size does not fail because of the other commands of its entry.
    private static final int SMALL_BYTES = 32 << 10;

    private static final int MAX_COMPLETE_BYTES = 4 << 20;

    private final boolean omits;
    private long kept;
    private long current;

    EntryResponses(EntryRules rules) {
        this.omits = rules.omitsLargeResponses();
    }

    @Override
    public @Nullable V3Error grow(long bytes) {
        current += bytes;
        if (omits) {
            return current > SMALL_BYTES || kept + current > MAX_COMPLETE_BYTES ? FULL : null;
        }
        if (current > MAX_BYTES) {
            return TOO_LARGE;
        }
        return current > SMALL_BYTES && kept + current > MAX_BYTES ? V3Error.TOO_MANY_REQUESTS : null;
    }

    boolean isLarge(Message response) {
        return !omits && response.getSerializedSize() > 2 * SMALL_BYTES;
    }

    void endCommand(boolean succeeded) {
        kept += !succeeded ? 0 : omits ? Math.min(current, SMALL_BYTES) : current;
        current = 0;
    }
}
