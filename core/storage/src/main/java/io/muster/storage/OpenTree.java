package io.muster.storage;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The files of a v3 store at one moment. The store only appends to files and deletes them, so open files with their
/// lengths stay a consistent copy while a running member continues.
final class OpenTree implements Closeable {
    private record OpenFile(Path name, FileChannel channel, long length) {}

    private final Path root;
    private final List<OpenFile> files = new ArrayList<>();

    OpenTree(Path root) {
        this.root = root;
    }

    /// Does nothing if the directory does not exist.
    void open() throws IOException {
        if (Files.exists(root)) {
            // Tables last: each is complete before another file names it.
            open(name -> !isTable(name) && !name.equals("LOCK"));
            open(OpenTree::isTable);
        }
    }

    void copyTo(Path target) throws IOException {
        for (OpenFile file : files) {
            Path copy = target.resolve(file.name);
            FilePermissions.makeDirectory(Objects.requireNonNull(copy.getParent()));
            try (FileChannel to = FilePermissions.open(copy, CREATE_NEW, WRITE)) {
                long done = 0;
                // A table that was being written may have become shorter.
                while (done < Math.min(file.length, file.channel.size())) {
                    done += file.channel.transferTo(done, file.length - done, to);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (OpenFile file : files) {
            file.channel.close();
        }
    }

    private static boolean isTable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    // Files that the member sends, or has not received completely, are no part of its state.
    private boolean isInTransit(Path file) {
        String directory = root.relativize(file).getName(0).toString();
        return directory.startsWith("checkpoint-") || directory.startsWith("incoming-");
    }

    private void open(Predicate<String> wanted) throws IOException {
        try (Stream<Path> found = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            for (Path path : found.filter(Files::isRegularFile).toList()) {
                if (wanted.test(String.valueOf(path.getFileName())) && !isInTransit(path)) {
                    FileChannel channel = FileChannel.open(path);
                    files.add(new OpenFile(root.relativize(path), channel, channel.size()));
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
