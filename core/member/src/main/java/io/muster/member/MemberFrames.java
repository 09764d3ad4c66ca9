package io.muster.member;

import io.muster.consensus.FrameKind;
import io.muster.consensus.RaftEngine;
import io.muster.member.apply.V3Replica;
import io.muster.member.health.DiskSpaceWatch;
import io.muster.member.health.MemoryQuorum;
import io.muster.member.membership.LearnerSync;
import io.muster.member.membership.RollCall;
import io.muster.member.membership.SeenVersions;
import io.muster.member.membership.VoteWithdrawal;
import io.muster.member.peer.CallFrame;
import io.muster.member.peer.FrameReceiver;
import io.muster.member.repair.LogOffer;
import io.muster.member.repair.RepairFrame;
import io.muster.member.replica.MemberLinks;
import io.muster.member.replica.ReplicatedKeyspace;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// What other members send, handed to the part that it is for.
record MemberFrames(
        RaftEngine engine,
        MemberLinks links,
        ReplicatedKeyspace keyspace,
        DataChecks checks,
        DiskSpaceWatch space,
        MemoryQuorum memory,
        LearnerSync learners,
        RollCall rollCall,
        VoteWithdrawal withdrawal,
        SeenVersions seenVersions,
        RepairTasks repairs,
        FrameReceiver backup,
        V3Replica v3) {
    /// @throws IllegalArgumentException when the frame is malformed
    void receive(long from, ByteBuffer frame) {
        try {
            byte kind = frame.get();
            switch (kind) {
                case FrameKind.MESSAGE -> engine.receive(from, frame);
                case FrameKind.SLOW_DISK_HEARTBEAT ->
                    engine.receiveHeartbeat(
                            from, frame.getInt(), frame.hasRemaining() ? delayIn(frame) : Duration.ZERO);
                case FrameKind.APPLY_DELAY -> engine.receiveApplyDelay(from, delayIn(frame));
                case FrameKind.HEARTBEAT, FrameKind.HEARTBEAT_RESPONSE -> engine.receiveUrgent(from, kind, frame);
                case FrameKind.PAUSE ->
                    engine.pauses()
                            .received(
                                    from,
                                    frame,
                                    () -> links.isUp(from)
                                            || !links.caller(from).address().isEmpty());
                case FrameKind.SHORT_OF_SPACE -> receiveShortage(from, frame);
                case FrameKind.MEMORY_REPORT -> memory.received(from, frame);
                case FrameKind.CHECKSUM -> checks.received(from, frame);
                case FrameKind.LEARNER_SYNC -> learners.asked(from, frame.getLong(), frame.getLong());
                case FrameKind.LEARNER_SYNC_IS -> learners.answered(frame.getLong(), frame.get() == 1);
                case FrameKind.ROLL_CALL -> rollCall.asked(from, frame.getLong(), frame.getLong());
                case FrameKind.ROLL_CALL_PRESENT -> rollCall.answered(from, frame.getLong(), frame.get() == 1);
                case FrameKind.WITHDRAW_VOTE -> withdrawal.requested();
                case FrameKind.SEEN_VERSIONS, FrameKind.SEEN_VERSIONS_ARE -> seenVersions.receive(from, kind, frame);
                case FrameKind.BACKUP_PROOFS -> backup.onFrame(from, frame);
                case FrameKind.REPAIR -> repairs.received(from, RepairFrame.decode(frame));
                case FrameKind.LOG_OFFER -> repairs.received(from, LogOffer.decode(frame));
                case FrameKind.FIRST_START, FrameKind.FIRST_START_IS -> repairs.receivedFirstStart(from, kind, frame);
                case FrameKind.KEEPALIVE, FrameKind.KEEPALIVE_APPLIED, FrameKind.KEEPALIVE_EXTENDED ->
                    v3.log().relay.receive(from, kind, frame);
                case FrameKind.CALL, FrameKind.CALL_RESPONSE ->
                    v3.log().ttlCalls.receive(from, CallFrame.decode(kind, frame));
                default -> keyspace.receive(from, kind, frame);
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated frame", e);
        }
    }

    private static Duration delayIn(ByteBuffer frame) {
        return Duration.ofMillis(frame.getLong());
    }

    private void receiveShortage(long from, ByteBuffer frame) {
        if (frame.hasRemaining() && frame.get() == FrameKind.OF_MEMORY) {
            memory.receivedUnprotected(from);
        } else {
            space.received(from);
        }
    }
}
