package io.muster.keyspace.server.raft;

import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.Disk;
import io.muster.keyspace.server.log.FileDisk;
import io.muster.keyspace.server.log.Halt;
import io.muster.keyspace.server.log.MemberFiles;
import io.muster.keyspace.server.log.SegmentSizes;
import io.muster.keyspace.server.loop.Scheduler;
import io.muster.keyspace.server.peer.FrameFilter;
import io.muster.keyspace.server.peer.PeerNetwork;
import io.muster.keyspace.server.peer.SocketLinks;
import io.muster.keyspace.server.raft.engine.EngineSizes;
import java.util.function.Consumer;

/// The machine that a member runs on, which tests and simulations replace.
///
/// @param scheduler its time and its threads
/// @param files opens the member's data directory
/// @param disk holds log and snapshots
/// @param v3Disk holds the v3 store
/// @param heap holds the keyspace
/// @param network connects it to the other members
/// @param halt ends the process after a fault that makes it unsafe to continue
public record Machine(
        Scheduler scheduler,
        MemberFiles.Opener files,
        Disk disk,
        V3Disk v3Disk,
        SegmentSizes segments,
        EngineSizes sizes,
        Heap heap,
        PeerNetwork network,
        Halt halt) {
    private static final int EMBEDDED_LOG_BYTES = 8 << 20;

    /// A process that belongs to the member.
    public static final Machine REAL = new Machine(
            Scheduler.SYSTEM,
            DataDir::open,
            new FileDisk(),
            V3Disk.ROCKSDB,
            SegmentSizes.DEFAULT,
            EngineSizes.ofProcess(),
            Heap.ofProcess(),
            PeerNetwork.SOCKETS,
            Halt.process());

    /// Another program's process. The member neither manages its heap nor ends it, and keeps little log in memory.
    ///
    /// @param onLoopFault gets the fault that ends any event loop
    public static Machine embedded(FrameFilter filter, Halt halt, Consumer<Throwable> onLoopFault) {
        return new Machine(
                Scheduler.reporting(onLoopFault),
                REAL.files,
                REAL.disk,
                REAL.v3Disk,
                new SegmentSizes(REAL.segments.first(), EMBEDDED_LOG_BYTES),
                new EngineSizes(REAL.sizes.snapshotBytes(), EMBEDDED_LOG_BYTES, REAL.sizes.partBytes()),
                new Heap.Unmanaged(REAL.heap.mostBytes()),
                (settings, receiver, meters) -> new SocketLinks(settings, filter, receiver, meters),
                halt);
    }

    /// This process's machine, with a sentence added to the last line of a halt.
    public static Machine advising(String advice) {
        return new Machine(
                REAL.scheduler,
                REAL.files,
                REAL.disk,
                REAL.v3Disk,
                REAL.segments,
                REAL.sizes,
                REAL.heap,
                REAL.network,
                line -> REAL.halt.halt(line + ". " + advice));
    }
}
