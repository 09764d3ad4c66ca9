package io.muster.consensus;

import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The state that the log's entries change, as the engine sees it. Called on the engine's thread, except
/// [#load]. Any exception stops the member, because its state would be wrong.
public interface Replica {
    /// The time stamp for a batch that is about to be appended.
    ///
    /// @param clockBeingSet whether an entry that is not applied yet sets the log's clock
    Instant stamp(BooleanSupplier clockBeingSet);

    /// Applies a committed batch.
    ///
    /// @param raftIndex the index of its entry
    void apply(Operation.Batch batch, long raftIndex);

    /// The leader, the term or this member's role may have changed, or the leader has become able to serve.
    void groupChanged();

    /// The present state. Its bytes can be written on any thread and at any later time.
    ///
    /// @param raftIndex the last applied entry
    SnapshotContent snapshot(long raftIndex);

    /// Like [#snapshot], but for this member only, so it may refer to state that is on disk instead of copying it.
    default SnapshotContent localSnapshot(long raftIndex) {
        return snapshot(raftIndex);
    }

    /// The files that a [#localSnapshot] of the present state refers to; empty if there are none or they cannot be had.
    /// The result is complete before such a snapshot, if started later, is ready.
    default CompletableFuture<Optional<CheckpointSource>> checkpoint() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /// Begins or continues to receive another member's [#checkpoint], and deletes any other. On any thread.
    default CheckpointSink receive(CheckpointInfo checkpoint) throws IOException {
        throw new IOException("this member has no state on disk that a checkpoint could replace");
    }

    /// Deletes what [#receive] has written, unless it was installed. On any thread.
    default void discardReceived() {}

    /// Roughly the bytes by which the state has shrunk since the last [#snapshot] or [#load]; negative if it has grown.
    default long freedBytes() {
        return 0;
    }

    /// The committed cluster version.
    int clusterVersion();

    /// Whether committed entries wait to be applied outside of the engine's thread. The log then takes no more.
    default boolean isBacklogged() {
        return false;
    }

    /// How long the oldest of those entries has waited, without the time that large entries took to advance; zero
    /// when none waits.
    default Duration applyDelay() {
        return Duration.ZERO;
    }

    /// Whether this follower has no memory for more entries.
    default boolean isFull() {
        return false;
    }

    /// What another member has memory for.
    ///
    /// @param position the last index at which its log is known to match this member's
    default FollowerRoom roomOf(long follower, long position) {
        return FollowerRoom.AMPLE;
    }

    /// Loads the part of a received snapshot that is kept on disk, before [#load] gets the rest.
    ///
    /// @param then called afterwards, on any thread
    default void loadOnDisk(Snapshot snapshot, Runnable then) {
        then.run();
    }

    /// Announces a [#load] of this many bytes. The replica may drop its state if there is no room for both.
    default void makeRoom(long length) {}

    /// Reads the state of a snapshot, on any thread. Nothing is applied until the result has run.
    ///
    /// @param length the length of the snapshot in bytes
    /// @param raftIndex the last entry in the snapshot
    /// @return a short task for the engine's thread that replaces the present state
    Runnable load(InputStream snapshot, long length, long raftIndex) throws IOException;

    /// The last entry that the replica's own files have. It was committed, although the WAL may not have recorded that.
    default long appliedOnDisk() {
        return 0;
    }

    /// The last applied entry that has changed the state of which [#checkpoint] takes the files; 0 if there is none.
    default long checkpointIndex() {
        return 0;
    }
}
