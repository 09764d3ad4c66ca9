package io.muster.consensus;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/// The interface to the Raft engine. Every method may be called from any thread, and none blocks except
/// [#close]. Callbacks and the [Replica] run on the engine's thread.
public interface RaftEngine extends AutoCloseable {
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
    void receive(long from, ByteBuffer message);

    /// Runs a task repeatedly on the engine's thread, with this pause in between.
    void repeat(Runnable task, Duration pause);

    /// The group, as far as this member knows.
    Group group();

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

    /// Stops the engine. It then sends and writes nothing more.
    @Override
    void close();
}
