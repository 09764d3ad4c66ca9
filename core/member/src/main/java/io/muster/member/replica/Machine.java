package io.muster.member.replica;

import io.muster.consensus.EngineSizes;
import io.muster.host.loop.Scheduler;
import io.muster.member.health.Heap;
import io.muster.member.peer.FrameFilter;
import io.muster.member.peer.PeerNetwork;
import io.muster.member.peer.SocketLinks;
import io.muster.member.v3.V3Disk;
import io.muster.storage.DataDir;
import io.muster.storage.Disk;
import io.muster.storage.FileDisk;
import io.muster.storage.Halt;
import io.muster.storage.MemberFiles;
import io.muster.storage.SegmentSizes;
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
