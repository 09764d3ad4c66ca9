package io.muster.mvcc.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.IncomingCheckpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes the bytes of a checkpoint straight into the files of the future store.
///
/// A file is fsynced at each multiple of [#SYNC_BYTES], and before the next one is created. So the sizes of the files
/// show how much is durable, and a restart needs no other record.
final class IncomingFiles implements IncomingCheckpoint {
    static final String CONTENTS = "CONTENTS";
    /// The Raft log's fsync may have to wait for this much.
    static final int SYNC_BYTES = 4 << 20;

    private final Path directory;
    private final Path accepted;
    private final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
    private int contentsBytes = Integer.BYTES;
    private List<CheckpointContents.Entry> files = List.of();
    private int current;
    private long inCurrent;
    private @Nullable FileChannel channel;
    private long length;
    private boolean closed;

    /// Continues with the files in `directory`, if there are any.
    ///
    /// @param accepted its name after [#accept]
    IncomingFiles(Path directory, Path accepted) throws IOException {
        this.directory = directory;
        this.accepted = accepted;
        Path list = directory.resolve(CONTENTS);
        if (Files.exists(list)) {
            byte[] bytes = Files.readAllBytes(list);
            CheckpointContents.decode(bytes).ifPresent(contents -> resume(contents, bytes.length));
        }
        if (length == 0) {
            StoreFiles.delete(directory);
            StoreFiles.createDirectory(directory.toAbsolutePath());
        }
    }

    private void resume(CheckpointContents contents, int listBytes) {
        files = contents.files();
        length = listBytes;
        while (current + 1 < files.size()
                && sizeOnDisk(current) == files.get(current).size()
                && sizeOnDisk(current + 1) > 0) {
            length += files.get(current++).size();
        }
        long present = Math.min(sizeOnDisk(current), files.get(current).size());
        inCurrent = Math.max(0, present - 1) / SYNC_BYTES * SYNC_BYTES;
        length += inCurrent;
    }

    private long sizeOnDisk(int file) {
        return directory.resolve(files.get(file).name()).toFile().length();
    }

    @Override
    public synchronized long length() {
        return length;
    }

    @Override
    public synchronized void append(byte[] bytes, int offset, int count) {
        requireOpen();
        ByteBuffer rest = ByteBuffer.wrap(bytes, offset, count);
        try {
            while (rest.hasRemaining()) {
                if (files.isEmpty()) {
                    appendToContents(rest.get());
                } else {
                    appendToFile(rest);
                }
            }
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
        length += count;
    }

    private void appendToContents(byte next) throws IOException {
        beginning.write(next);
        if (beginning.size() == Integer.BYTES) {
            contentsBytes = CheckpointContents.lengthOf(beginning.toByteArray());
        }
        if (beginning.size() < contentsBytes) {
            return;
        }
        byte[] list = beginning.toByteArray();
        files = CheckpointContents.decode(list)
                .orElseThrow(() -> malformed("is malformed"))
                .files();
        try (FileChannel file = create(CONTENTS)) {
            write(file, ByteBuffer.wrap(list), 0);
            file.force(false);
        }
    }

    private void appendToFile(ByteBuffer rest) throws IOException {
        if (current == files.size()) {
            throw malformed("lists fewer bytes than have arrived");
        }
        CheckpointContents.Entry entry = files.get(current);
        if (channel == null) {
            channel = create(entry.name()).truncate(inCurrent);
        }
        long syncAt = Math.min(entry.size(), inCurrent - inCurrent % SYNC_BYTES + SYNC_BYTES);
        int piece = (int) Math.min(rest.remaining(), syncAt - inCurrent);
        write(channel, rest.slice(rest.position(), piece), inCurrent);
        rest.position(rest.position() + piece);
        inCurrent += piece;
        if (inCurrent == syncAt) {
            channel.force(false);
        }
        if (inCurrent == entry.size()) {
            closeFile();
            current++;
            inCurrent = 0;
        }
    }

    @Override
    public synchronized Backend open() {
        requireOpen();
        if (files.isEmpty() || current < files.size()) {
            throw malformed("lists more bytes than have arrived");
        }
        NativeLibrary.load();
        return Database.open(directory, Database.Mode.READ);
    }

    @Override
    public synchronized void accept() {
        requireOpen();
        try {
            StoreFiles.sync(directory);
            Files.move(directory, accepted, StandardCopyOption.ATOMIC_MOVE);
            StoreFiles.sync(accepted.toAbsolutePath().resolveSibling(""));
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
    }

    /// Keeps the files.
    synchronized void close() throws IOException {
        closed = true;
        closeFile();
    }

    private void closeFile() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private FileChannel create(String name) throws IOException {
        return FileChannel.open(
                directory.resolve(name),
                Set.of(CREATE, WRITE),
                PosixFilePermissions.asFileAttribute(StoreFiles.filePermissionsIn(directory)));
    }

    private static void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
        while (bytes.hasRemaining()) {
            var _ = file.write(bytes, position + bytes.position());
        }
    }

    private RuntimeException malformed(String problem) {
        return Failures.damagedFile(directory.resolve(CONTENTS), problem, new IOException(problem));
    }

    private void requireOpen() {
        if (closed) {
            throw Failures.closed();
        }
    }
}
