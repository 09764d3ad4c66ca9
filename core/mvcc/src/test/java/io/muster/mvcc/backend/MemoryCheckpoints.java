package io.muster.mvcc.backend;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/// The checkpoints of a [MemoryBackend]. Their bytes are a [BackendDump], whose checksums stand for RocksDB's.
final class MemoryCheckpoints {
    private MemoryCheckpoints() {}

    static Checkpoint of(MemoryBackend backend) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Backend.View view = backend.view()) {
            BackendDump.write(view, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Outgoing(out.toByteArray());
    }

    private static MemoryBackend load(byte[] bytes) {
        MemoryBackend backend = new MemoryBackend();
        try {
            BackendDump.load(new ByteArrayInputStream(bytes), backend);
        } catch (IOException e) {
            throw new DamagedStoreException("the checkpoint is damaged", e);
        }
        backend.flush();
        return backend;
    }

    private static final class Outgoing implements Checkpoint {
        private final byte[] bytes;
        private volatile boolean deleted;

        Outgoing(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public byte[] read(long offset, int length) {
            return Arrays.copyOfRange(bytes(), (int) offset, (int) offset + length);
        }

        @Override
        public Backend open() {
            return load(bytes());
        }

        @Override
        public void close() {
            deleted = true;
        }

        private byte[] bytes() {
            if (deleted) {
                throw new IllegalStateException("the checkpoint is deleted");
            }
            return bytes;
        }
    }

    static final class Incoming implements IncomingCheckpoint {
        private final long appliedIndex;
        private final long id;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean accepted;
        private boolean full;

        Incoming(long appliedIndex, long id) {
            this.appliedIndex = appliedIndex;
            this.id = id;
        }

        /// Whether this is that checkpoint. It then has to be accepted again.
        synchronized boolean resumes(long otherIndex, long otherId) {
            accepted = false;
            return appliedIndex == otherIndex && id == otherId;
        }

        synchronized boolean isAccepted(long index) {
            return accepted && appliedIndex == index;
        }

        synchronized void crash(RandomGenerator random) {
            if (!accepted) {
                byte[] written = bytes.toByteArray();
                bytes.reset();
                bytes.write(written, 0, random.nextInt(written.length + 1));
            }
        }

        synchronized void diskFull(boolean full) {
            this.full = full;
        }

        @Override
        public synchronized long length() {
            return bytes.size();
        }

        @Override
        public synchronized void append(byte[] more, int offset, int count) {
            if (full) {
                throw new DiskFullException("no space left for the v3 store");
            }
            bytes.write(more, offset, count);
        }

        @Override
        public synchronized MemoryBackend open() {
            return load(bytes.toByteArray());
        }

        @Override
        public synchronized void accept() {
            accepted = true;
        }
    }
}
