package io.muster.etcdctl.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Runs a member after loading the classes of the servers' CDS archive. The AOT cache replaces that archive, so it must
/// also have what the training does not use.
final class RecordedMember {
    private RecordedMember() {}

    /// Loads the classes, and runs the member.
    ///
    /// @param args a file with a class on each line, the member's main class, and its arguments
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        for (String name : Files.readAllLines(Path.of(args[0]))) {
            try {
                var _ = Class.forName(name.replace('/', '.'), false, ClassLoader.getSystemClassLoader());
            } catch (ClassNotFoundException | LinkageError _) {
                // The list may be older than the classes.
            }
        }
        Class.forName(args[1]).getMethod("main", String[].class).invoke(null, (Object)
                Arrays.copyOfRange(args, 2, args.length));
    }
}
