package io.muster.storage;

import io.muster.storage.Disk.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A file of a [SimulatedDisk]: what the system's cache shows of it, and what the disk has.
final class SimulatedFile implements OpenFile {
    // Sectors are written as a whole, and file systems may keep track of what is written for blocks as small.
    private static final int SECTOR = 512;

    private final SimulatedDisk disk;
    private byte[] shown;
    private byte[] durable = new byte[0];

    // Sectors that the system means to write, and those it has given up after a force that failed.
    private final BitSet dirty = new BitSet();
    private final BitSet failed = new BitSet();
    private int cutAt = Integer.MAX_VALUE;

    // Those written since the last force.
    private final List<LogRecord.Vote> votes = new ArrayList<>();

    SimulatedFile(SimulatedDisk disk, int size) {
        this.disk = disk;
        this.shown = new byte[size];
        touch(0, size);
    }

    /// What it shows, as a durable file of another disk.
    synchronized SimulatedFile copyTo(SimulatedDisk other) {
        SimulatedFile copy = new SimulatedFile(other, 0);
        copy.shown = shown.clone();
        copy.durable = shown.clone();
        return copy;
    }

    /// Loses the cache, and by chance what was not forced.
    synchronized void losePower(RandomGenerator random) {
        int length = random.nextBoolean() ? shown.length : durable.length;
        dirty.or(failed);
        failed.clear();
        resizeDurable(shown.length);
        dirty.stream().filter(_ -> random.nextBoolean()).forEach(this::store);
        dirty.clear();
        votes.clear();
        cutAt = Integer.MAX_VALUE;
        resizeDurable(length);
        shown = durable.clone();
    }

    /// Stays in the cache, but for what was given up: some of that the disk has got, and some of the rest is read from
    /// the disk again, as always with Btrfs and elsewhere when memory was needed in between.
    synchronized void survive(RandomGenerator random) {
        failed.stream().filter(_ -> random.nextBoolean()).forEach(this::store);
        int forgotten = random.nextInt(3);
        failed.stream()
                .filter(_ -> forgotten == 0 || (forgotten == 1 && random.nextBoolean()))
                .forEach(sector -> copy(durable, shown, sector));
        failed.clear();
        votes.clear();
    }

    /// Spoils a byte of what the disk has.
    synchronized void rot(RandomGenerator random) {
        int length = Math.min(durable.length, shown.length);
        if (length > 0) {
            rot(random.nextInt(length), (byte) (1 << random.nextInt(8)));
        }
    }

    synchronized void rotLastBatch(RandomGenerator random) {
        RecordCodec.Placed last = lastDurable();
        if (last != null) {
            rot(random.nextInt(last.batchStart(), last.end()), (byte) (1 << random.nextInt(8)));
        }
    }

    /// Zeroes a sector of what the disk has.
    ///
    /// @param beforeLastBatch whether this is a segment whose last batch must stay
    synchronized void loseSector(RandomGenerator random, boolean beforeLastBatch) {
        RecordCodec.Placed last = beforeLastBatch ? lastDurable() : null;
        int length = Math.min(durable.length, shown.length);
        int sectors = !beforeLastBatch ? Math.ceilDiv(length, SECTOR) : last == null ? 0 : last.batchStart() / SECTOR;
        if (sectors > 0) {
            int start = random.nextInt(sectors) * SECTOR;
            Arrays.fill(shown, start, Math.min(start + SECTOR, length), (byte) 0);
            Arrays.fill(durable, start, Math.min(start + SECTOR, length), (byte) 0);
        }
    }

    private RecordCodec.@Nullable Placed lastDurable() {
        ByteBuffer bytes = ByteBuffer.wrap(durable, 0, Math.min(durable.length, shown.length));
        RecordCodec.Placed last = null;
        for (var next = RecordCodec.read(bytes, 0); next != null; next = RecordCodec.read(bytes, next.end())) {
            last = next;
        }
        return last;
    }

    /// Spoils one byte, wherever it is.
    synchronized void rot(int offset, byte difference) {
        shown[offset] ^= difference;
        durable[offset] ^= difference;
    }

    @Override
    public synchronized long size() {
        return shown.length;
    }

    @Override
    public synchronized void read(ByteBuffer into, long position) {
        into.put(shown, (int) position, into.remaining());
    }

    @Override
    public synchronized void write(ByteBuffer from, long position) throws IOException {
        if (!disk.takes()) {
            from.position(from.limit());
            return;
        }
        note(from.slice());
        int length = from.remaining();
        int end = (int) position + length;
        if (end > shown.length) {
            shown = Arrays.copyOf(shown, end);
        }
        from.get(shown, (int) position, length);
        touch((int) position, end);
    }

    // The file is cut and filled again.
    @Override
    public synchronized void clearFrom(long position) throws IOException {
        if (!disk.takes()) {
            return;
        }
        cutAt = Math.min(cutAt, (int) position);
        Arrays.fill(shown, (int) position, shown.length, (byte) 0);
        touch((int) position, shown.length);
    }

    @Override
    public synchronized void force() throws IOException {
        try {
            if (!disk.takesForce()) {
                return;
            }
        } catch (SimulatedDisk.FailedForce e) {
            failed.or(dirty);
            dirty.clear();
            // What a file was cut by is gone all the same, but for the rest of a sector: only data was not written.
            int gone = cutAt == Integer.MAX_VALUE ? durable.length : (cutAt + SECTOR - 1) / SECTOR * SECTOR;
            Arrays.fill(durable, Math.min(gone, durable.length), durable.length, (byte) 0);
            cutAt = Integer.MAX_VALUE;
            throw e;
        }
        cutAt = Integer.MAX_VALUE;
        if (!disk.isLying()) {
            resizeDurable(shown.length);
            dirty.stream().forEach(this::store);
            dirty.clear();
        }
        votes.forEach(disk.observer()::durable);
        votes.clear();
    }

    @Override
    public void close() {}

    private void note(ByteBuffer written) {
        RecordCodec.Placed placed = RecordCodec.read(written, 0);
        while (placed != null) {
            disk.observer().written(placed.record());
            if (placed.record() instanceof LogRecord.Vote vote) {
                votes.add(vote);
            }
            placed = RecordCodec.read(written, placed.end());
        }
    }

    private void touch(int from, int to) {
        if (to > from) {
            int first = from / SECTOR;
            int end = (to - 1) / SECTOR + 1;
            dirty.set(first, end);
            failed.clear(first, end);
        }
    }

    // Called before storing many sectors: growing by one sector at a time takes quadratic time.
    private void resizeDurable(int length) {
        if (durable.length != length) {
            durable = Arrays.copyOf(durable, length);
        }
    }

    private void store(int sector) {
        int end = Math.min((sector + 1) * SECTOR, shown.length);
        if (durable.length < end) {
            durable = Arrays.copyOf(durable, end);
        }
        copy(shown, durable, sector);
    }

    private static void copy(byte[] from, byte[] to, int sector) {
        int start = sector * SECTOR;
        int end = Math.min(start + SECTOR, Math.min(from.length, to.length));
        if (end > start) {
            System.arraycopy(from, start, to, start, end - start);
        }
    }
}
