package io.muster.member;

import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.grpc.log.V3Command;
import io.muster.keyspace.Command;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.EntrySplitter;
import io.muster.member.v3.V3Entry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies entries to a v2 store as a member does, and reveals what they mean for the v3 store.
public final class EntryProbe {
    private final EntrySplitter splitter;

    /// The part of an entry for the v3 store.
    ///
    /// @param leastRevision the revision to continue at after a restore or forced start; otherwise 0
    public record V3Part(long index, Instant time, List<V3Command> commands, long leastRevision) {}

    public EntryProbe(Store store) {
        this.splitter = new EntrySplitter(store);
    }

    /// Continues from the content of a snapshot.
    public void restore(byte[] state) {
        splitter.restore(MemberProbe.load(state));
    }

    /// Applies an entry. The result is null when the v3 store is not concerned
    public @Nullable V3Part apply(long index, Entry entry) {
        V3Entry v3 = splitter.apply(index, entry).v3();
        return v3 == null
                ? null
                : new V3Part(
                        index,
                        v3.time(),
                        v3.commands().stream().map(EntryProbe::parse).toList(),
                        v3.leastRevision());
    }

    private static V3Command parse(Command.V3 command) {
        try {
            return V3Command.parseFrom(command.encoded());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the log has an invalid v3 command", e);
        }
    }
}
