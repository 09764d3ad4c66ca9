package io.muster.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// This machine's disk, but large writes of zeros leave holes. A test can then have a file of gigabytes.
final class SparseDisk implements Disk {
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 18);

    private final Disk real = new FileDisk();

    @Override
    public List<String> list(Path directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public long usableSpace(Path directory) throws IOException {
        return real.usableSpace(directory);
    }

    @Override
    public OpenFile open(Path file) throws IOException {
        return real.open(file);
    }

    @Override
    public OpenFile create(Path file, long size) throws IOException {
        return new SparseFile(real.create(file, size));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        real.rename(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
        real.delete(file);
    }

    @Override
    public void forceDirectory(Path directory) {}

    @Override
    public void inBackground(Runnable task) {
        task.run();
    }

    private record SparseFile(OpenFile real) implements OpenFile {
        @Override
        public long size() throws IOException {
            return real.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            real.read(into, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            if (from.equals(ZEROS)) {
                from.position(from.limit());
            } else {
                real.write(from, position);
            }
        }

        @Override
        public void clearFrom(long position) throws IOException {
            real.clearFrom(position);
        }

        @Override
        public void force() {}

        @Override
        public void close() throws IOException {
            real.close();
        }
    }
}
