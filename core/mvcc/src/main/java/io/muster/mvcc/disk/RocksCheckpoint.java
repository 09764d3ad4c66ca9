package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Checkpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// A directory with hard links to the files of a database, in the layout of [CheckpointContents].
final class RocksCheckpoint implements Checkpoint {
    private final Path directory;
    private final byte[] contents;
    private final NavigableMap<Long, CheckpointContents.Entry> byOffset = new TreeMap<>();
    private final long length;

    RocksCheckpoint(Path directory) throws IOException {
        this.directory = directory;
        List<CheckpointContents.Entry> files = new ArrayList<>();
        for (Path file : StoreFiles.entries(directory).stream().sorted().toList()) {
            String name = String.valueOf(file.getFileName());
            if (CheckpointContents.isNeeded(name)) {
                long size = Files.size(file);
                if (size == 0) {
                    throw Failures.truncated(directory, file);
                }
                files.add(new CheckpointContents.Entry(name, size));
            }
        }
        this.contents = new CheckpointContents(files).encode();
        long offset = contents.length;
        for (CheckpointContents.Entry file : files) {
            byOffset.put(offset, file);
            offset += file.size();
        }
        this.length = offset;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public byte[] read(long offset, int count) {
        Objects.checkFromIndexSize(offset, count, length);
        ByteBuffer out = ByteBuffer.allocate(count);
        if (offset < contents.length) {
            out.put(contents, (int) offset, Math.min(count, contents.length - (int) offset));
        }
        while (out.hasRemaining()) {
            long at = offset + out.position();
            Map.Entry<Long, CheckpointContents.Entry> file = Objects.requireNonNull(byOffset.floorEntry(at));
            long from = at - file.getKey();
            int piece = (int) Math.min(out.remaining(), file.getValue().size() - from);
            read(directory.resolve(file.getValue().name()), from, out.slice(out.position(), piece));
            out.position(out.position() + piece);
        }
        return out.array();
    }

    private void read(Path file, long from, ByteBuffer into) {
        try (FileChannel channel = FileChannel.open(file)) {
            while (into.hasRemaining()) {
                if (channel.read(into, from + into.position()) < 0) {
                    throw Failures.truncated(directory, file);
                }
            }
        } catch (NoSuchFileException _) {
            throw Failures.missing(directory, file);
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
    }

    @Override
    public Backend open() {
        return Database.open(directory, Database.Mode.READ);
    }

    @Override
    public void close() {
        try {
            StoreFiles.delete(directory);
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
    }
}
