package io.muster.consensus;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.MemberChange;
import io.muster.storage.LogRecord;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Snapshot;
import io.muster.storage.Storage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The conversion of a member into a group of one, after the other members and their data are lost. It
/// appends the entry that a running group would have to commit. Source: `--force-new-cluster` of etcd 2.3.
///
/// Entries that are not known to be committed are kept, because some of them may have been acknowledged.
public final class ForcedGroup {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedGroup.class);

    private ForcedGroup() {}

    /// Does nothing to a member without a log. Open the storage again to read what was written.
    ///
    /// @param now the time stamp of the entries, unless an earlier entry has a later one
    /// @param more commands to apply once the member is alone
    public static void write(Storage storage, Instant now, List<Command> more) throws IOException {
        Storage.Recovered recovered = storage.recovered();
        long term = recovered.vote().term();
        if (term == 0) {
            return;
        }
        MemberIdentity identity = storage.identity();
        MemberEndpoint self = new MemberEndpoint(identity.memberId());
        long last = recovered.entries().isEmpty()
                ? recovered
                        .snapshot()
                        .map(Snapshot::meta)
                        .map(meta -> meta.index())
                        .orElse(0L)
                : recovered.entries().getLast().index();
        LOG.warn("forcing a new cluster of member {} alone, from Raft index {} on", self, last + 1);

        storage.log().append(new LogRecord.Entry(last + 1, term, alone(self).encoded()));
        storage.log().append(new LogRecord.Entry(last + 2, term, farewell(identity, now, more)));
        // No other member is left that could send a log.
        storage.setLacking(false);
    }

    /// The index of the last entry that [#write] has appended; 0 if it is not among the recovered entries.
    public static long lastIndex(Storage storage) {
        byte[] alone = alone(new MemberEndpoint(storage.identity().memberId())).encoded();
        return storage.recovered().entries().stream()
                .filter(entry -> Arrays.equals(entry.payload(), alone))
                .mapToLong(entry -> entry.index() + 1)
                .max()
                .orElse(0);
    }

    private static GroupChangeEntry alone(MemberEndpoint self) {
        return new GroupChangeEntry(GroupStep.PROMOTE, self, List.of(self), List.of(self));
    }

    private static byte[] farewell(MemberIdentity identity, Instant now, List<Command> more) {
        List<Command> commands = new ArrayList<>();
        commands.add(
                new Command.ChangeMembers(new MemberChange.KeepOnly(identity.memberId()), identity.members(), false));
        commands.addAll(more);
        // The batch has no origin, because no client waits for it.
        return Operation.Batch.of(0, 0, commands).at(now).encoded();
    }
}
