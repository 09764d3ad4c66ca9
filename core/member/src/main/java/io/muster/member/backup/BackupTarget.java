package io.muster.member.backup;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.storage.DataSettings;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The place of a continuous backup, as a starting server uses it. Calls block, but end if the target hangs.
public interface BackupTarget extends AutoCloseable {
    /// A restored cluster: its only member, its history ID, and the number of voters that it is to have.
    record Successor(MemberInfo self, long history, int targetSize) {}

    /// Cheap enough for a call every few seconds.
    TargetState read() throws InterruptedException;

    /// The same as [TargetState.Read#superseded], with one listing.
    List<Supersession> superseded() throws IOException, InterruptedException;

    /// Adds a record durably, unless it exists.
    void supersede(Supersession record) throws IOException, InterruptedException;

    /// Saves, for a member that is about to bootstrap, that the operator drops these timelines as they are now.
    void startEmpty(List<String> timelines, DataSettings data) throws IOException, InterruptedException;

    /// Restores and verifies the newest state of a timeline in a staging directory, in place of an earlier one.
    /// It keeps its cluster ID.
    ///
    /// @return what was restored, which may be newer than `state`
    TargetState.Restorable stage(
            TargetState.Restorable state, Successor successor, DataSettings data, Consumer<String> progress)
            throws IOException, InterruptedException;

    /// Makes the staged member that of the data directory. After a crash, it is complete or absent.
    void install(DataSettings data) throws IOException;

    /// Deletes what is staged, also by an earlier process.
    void discard(DataSettings data) throws IOException;

    @Override
    void close();
}
