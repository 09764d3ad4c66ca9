package io.muster.consensus;

import io.muster.keyspace.Command;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The interface to the Raft engine. Unless stated otherwise, a method may be called from any thread, and only
/// [#close] blocks. Callbacks and the [Replica] run on the engine's thread.
public interface RaftEngine extends AutoCloseable {
    /// Starts to take part in the group. Completes when all entries that this member knows to be committed
    /// are applied.
    CompletableFuture<Void> start();

    /// This member's present view of its group.
    RaftStatus status();

    /// The progress of the log, as far as this member knows.
    RaftProgress progress();

    /// The committed Raft index, as far as this member knows.
    long committed();

    /// Proposes a batch. Unless it is refused, either every member applies it or none does. Which of the
    /// two may stay unknown, so the batch must not be proposed again.
    ///
    /// @param refused called when the log certainly does not contain the batch, for example because this
    ///     member is not the leader
    void propose(Operation.Batch batch, Runnable refused);

    /// Asks for the read index: a member that has applied it has applied every write acknowledged before
    /// this call. This costs one round trip to a majority, which all waiting requests share.
    ///
    /// @param refused called when this member cannot tell, for example because it is not the leader
    void readIndex(LongConsumer index, Runnable refused);

    /// Handles a message from another member.
    ///
    /// @throws IllegalArgumentException when the bytes are not a message
    default void receive(long from, ByteBuffer message) {
        receive(from, message, () -> Trust.ALL);
    }

    /// Handles a message if its sender is trusted when the engine's thread gets to it.
    ///
    /// @throws IllegalArgumentException when the bytes are not a message
    void receive(long from, ByteBuffer bytes, Supplier<Trust> trust);

    /// Handles a heartbeat of a member whose disk is slow.
    ///
    /// @param waited how long it has waited for its disk; zero when unknown
    void receiveHeartbeat(long from, int term, Duration waited);

    /// Handles a member's report of its [Replica#applyDelay].
    void receiveApplyDelay(long from, Duration delay);

    /// Handles a [FrameKind#HEARTBEAT] or a [FrameKind#HEARTBEAT_RESPONSE].
    void receiveUrgent(long from, byte kind, ByteBuffer frame);

    /// Runs a task repeatedly on the engine's thread, with this pause in between.
    void repeat(Runnable task, Duration pause);

    /// The group, as far as this member knows.
    Group group();

    /// The voters of the last group in this member's log, committed or not. They decide an election.
    Set<Long> latestVoters();

    /// Asks the group to take a step, which only a leader can do. [#group] shows the result.
    ///
    /// @param onDone called when the step is committed, rejected, or lost with the lead
    void change(GroupStep step, long member, Runnable onDone);

    /// Whether a member has nearly all of the log. For the engine's thread of a leader.
    boolean hasCaughtUp(long member);

    /// Whether a member has not responded for this long. For the engine's thread of a leader.
    boolean isSilent(long member, Duration time);

    /// Runs a task on the engine's thread, after the waiting tasks.
    void execute(Runnable task);

    /// Hands leadership to the follower with the most complete log. Completes with false when that fails.
    ///
    /// @param suited whether a member may become the leader
    CompletableFuture<Boolean> handOver(LongPredicate suited);

    /// Hands leadership to a voter that has the whole log, even if entries are not committed. Does nothing otherwise.
    void handOverUncommitted(long voter);

    /// Hands leadership over if this member's WAL or v3 store is slow, and a quorum of other members is faster. Call
    /// often, on the engine's thread.
    ///
    /// @param suited whether a member may become the leader
    void handOverIfSlow(LongPredicate suited);

    /// The index of the last entry, or of the snapshot when no entry follows it.
    long lastIndex();

    /// The beginning of the log that the engine holds. For the engine's thread.
    LogStart logStart();

    /// Returns once the log is durable up to an entry. For the engine's thread.
    void flushThrough(long index);

    /// Makes it durable that the applied entries are committed, which otherwise waits for the next entry. For the
    /// engine's thread.
    void flushApplied();

    /// Treats this member as one that has lost its disk, see [EmptyLog]. For the engine's thread.
    void distrustLog();

    /// Durably removes a follower's entries from this index on, unless one of them is committed. For the engine's
    /// thread.
    void dropUncommitted(long index);

    /// Whether this member counts for majorities. One that may have lost its disk does not until a write of
    /// its own is committed, see [EmptyLog].
    boolean counts();

    /// Whether this member votes and acknowledges what it stores. It does so before it [#counts] if it knows where its
    /// former log ended.
    boolean completesQuorum();

    /// Saves that this member has never had another log, so it [#completesQuorum]. For the engine's thread.
    void confirmFirstStart();

    /// Whether such a command is in an entry that is not applied yet. For the engine's thread.
    boolean hasUnapplied(Predicate<Command> wanted);

    /// The end of the log. For the engine's thread.
    LogPosition end();

    /// The earliest entry on the heap that has the term of the last applied entry. For the engine's thread.
    long termStart();

    /// Tells an entry from most entries that other logs have at its index; 0 if it is not on the heap. For the engine's
    /// thread.
    long fingerprintOf(long index);

    /// Appends entries of a damaged member's log, if that is more current and this member has no leader. For the
    /// engine's thread.
    ///
    /// @param end the end of the other log
    /// @param previous the entry before `entries`
    /// @return the last of the entries if they were appended, and otherwise the last committed one
    LogPosition takeOver(long from, LogPosition end, LogPosition previous, List<LogRecord.Entry> entries);

    /// Call when a write that this member has proposed since its start is applied.
    void ownWriteCommitted();

    /// Call when such a write had no outcome in time.
    void ownWriteFailed();

    /// The length of the log's present or recent wait for the disk, if the disk was slow; otherwise zero.
    Duration slowDisk();

    /// The length of the log's present wait for the disk; zero when there is none.
    Duration diskWait();

    /// Tells how long the engine's thread has made no progress.
    EngineWatchdog watchdog();

    AnnouncedPauses pauses();

    /// Soon drops as much of the log as possible, because memory is short.
    void relieveMemory();

    /// Saves a snapshot soon, because the newest one was damaged.
    void renewSnapshot();

    /// Retries to save a snapshot for which there was no space.
    void retrySnapshot();

    /// Why snapshots cannot be saved or received, if they cannot. For the engine's thread.
    Optional<String> snapshotObstacle();

    /// Ends the process, or only the member in tests. Later effects of the fault, on any thread, would only
    /// hide its cause.
    void halt(Throwable fault);

    /// Stops the engine. It then sends and writes nothing more.
    @Override
    void close();
}
