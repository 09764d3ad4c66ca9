package io.muster.host.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The files that other processes have open, as Linux lists them. It only tells of processes of the same user.
public final class OpenFiles {
    private static final Path PROCESSES = Path.of("/proc");

    private OpenFiles() {}

    /// The id of another process that has this file open; empty when none is known.
    public static OptionalLong user(Path file) throws IOException {
        Path real = file.toRealPath();
        long self = ProcessHandle.current().pid();
        return ProcessHandle.allProcesses()
                .mapToLong(ProcessHandle::pid)
                .filter(pid -> pid != self && files(pid).contains(real))
                .findFirst();
    }

    // Files come and go while they are listed.
    private static List<Path> files(long pid) {
        try (Stream<Path> descriptors =
                Files.list(PROCESSES.resolve(Long.toString(pid)).resolve("fd"))) {
            return descriptors.map(OpenFiles::target).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static Path target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (IOException e) {
            return descriptor;
        }
    }
}
