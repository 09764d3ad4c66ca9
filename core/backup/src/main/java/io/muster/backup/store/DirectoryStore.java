package io.muster.backup.store;

import io.muster.common.os.DurableFile;
import io.muster.common.os.Reason;
import io.muster.storage.SnapshotContent;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Objects as files. Several machines may share the directory.
record DirectoryStore(Path root, DiskReserve reserve, DirectoryMark mark) implements ObjectStore {
    private static final String DRAFT = ".upload-";
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);
    // A large fsync would delay those of a WAL on the same disk.
    private static final int FORCE_BYTES = 4 << 20;

    DirectoryStore(Path root, DiskReserve reserve) {
        this(root, reserve, new DirectoryMark(root, reserve.markRecord(), ExpectedMounts.OF_MACHINE));
    }

    @Override
    public void put(String name, SnapshotContent content) throws IOException {
        access(() -> {
            SharedAccess shared = SharedAccess.of(root);
            if (!mark.check()) {
                create(root.toAbsolutePath(), shared);
                mark.create();
            }
            Path file = root.resolve(name).toAbsolutePath();
            Path folder = file.resolveSibling("");
            Path top = name.contains("/") ? root.resolve(Path.of(name).getName(0)) : root;
            create(folder, shared);
            if (name.contains("/")) {
                // They may be older than the directory's permissions.
                shared.applyToFolder(top);
                shared.applyToFolder(folder);
            }
            reserve.check(folder);
            Path draft = Files.createTempFile(top, DRAFT, "");
            try {
                shared.applyToFile(draft);
                try (OutputStream out = new BufferedOutputStream(new Draft(draft, reserve), 1 << 16)) {
                    content.writeTo(out);
                }
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
            DurableFile.forceDirectory(folder);
        });
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        access(() -> {
            try (InputStream in = Files.newInputStream(root.resolve(name))) {
                reader.read(in);
            } catch (AccessDeniedException e) {
                throw UnreadableObject.refused(name, explain(e));
            }
        });
    }

    @Override
    public void list(String folder, String after, String before, Visitor visitor) throws IOException {
        access(() -> forEach(root.resolve(folder), file -> {
            String name = file.getFileName().toString();
            if (name.compareTo(after) > 0 && name.compareTo(before) < 0) {
                visitor.visit(name, Files.size(file));
            }
        }));
    }

    @Override
    public List<String> folders() throws IOException {
        List<String> names = new ArrayList<>();
        access(() -> forEach(root, file -> {
            if (Files.isDirectory(file)) {
                names.add(file.getFileName().toString());
            }
        }));
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        access(() -> Files.deleteIfExists(root.resolve(name)));
    }

    @Override
    public void discardUnfinished(String folder, Instant now, Instant superseded) throws IOException {
        forEach(root.resolve(folder), file -> {
            if (file.getFileName().toString().startsWith(DRAFT)
                    && Files.getLastModifiedTime(file)
                            .toInstant()
                            .isBefore(Collections.max(List.of(superseded, now.minus(ABANDONED_AFTER))))) {
                Files.delete(file);
            }
        });
    }

    @Override
    public void close() {}

    private interface Access {
        void run() throws IOException;
    }

    // The mark is checked afterwards, so that no result comes from below an unmounted file system.
    private void access(Access access) throws IOException {
        try {
            try {
                access.run();
            } finally {
                var _ = mark.check();
            }
        } catch (AccessDeniedException e) {
            throw new IOException(explain(e), e);
        }
    }

    private String explain(AccessDeniedException refusal) {
        return Reason.of(refusal) + "; users with different IDs need a common group that may write to " + root
                + " and its folders, and read its files";
    }

    private interface FileAction {
        void run(Path file) throws IOException;
    }

    private static void forEach(Path directory, FileAction action) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                try {
                    action.run(file);
                } catch (NoSuchFileException e) {
                    // A member has just renamed or deleted it.
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(Reason.of(directory, e), e);
        }
    }

    private static void create(Path directory, SharedAccess shared) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent, shared);
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            shared.applyToFolder(directory);
            DurableFile.forceDirectory(parent);
        }
    }

    private static final class Draft extends FilterOutputStream {
        private final Path path;
        private final DiskReserve reserve;
        private final FileChannel channel;
        private long unforced;

        Draft(Path path, DiskReserve reserve) throws IOException {
            this(path, reserve, FileChannel.open(path, StandardOpenOption.WRITE));
        }

        private Draft(Path path, DiskReserve reserve, FileChannel channel) {
            super(Channels.newOutputStream(channel));
            this.path = path;
            this.reserve = reserve;
            this.channel = channel;
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            out.write(bytes, offset, count);
            unforced += count;
            if (unforced >= FORCE_BYTES) {
                unforced = 0;
                channel.force(false);
                reserve.check(path);
            }
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                channel.force(true);
            }
        }
    }
}
