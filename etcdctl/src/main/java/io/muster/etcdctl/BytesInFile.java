package io.muster.etcdctl;

import io.muster.keyspace.wire.SnapshotFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A snapshot in an open file. Failures are unchecked, so that a download does not take them for the network's.
final class BytesInFile extends OutputStream implements SnapshotFile.Bytes {
    private final FileChannel channel;
    private final FileProgress progress;
    private long length;

    BytesInFile(FileChannel channel, FileProgress progress) throws IOException {
        this.progress = progress;
        this.channel = channel;
        this.length = channel.size();
    }

    /// Drops the bytes so far.
    BytesInFile emptied() {
        try {
            channel.truncate(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        length = 0;
        return this;
    }

    @Override
    public void write(int octet) {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        ByteBuffer rest = ByteBuffer.wrap(bytes, offset, count);
        try {
            while (rest.hasRemaining()) {
                length += channel.write(rest, length);
            }
            progress.received(length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int read(long position, byte[] into, int offset, int room) {
        progress.reading(position, length);
        try {
            return channel.read(ByteBuffer.wrap(into, offset, room), position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
