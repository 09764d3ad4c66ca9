package io.muster.offline;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.muster.common.os.CLibrary;
import io.muster.storage.MemberDir;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/// Lets root work on a data directory with the effective IDs of its owner, in all threads of the process. Unlike a
/// `chown` at the end, this leaves no files of root behind if the process is killed.
final class DataOwner implements AutoCloseable {
    private static final int ROOT = 0;
    private static final int READ_ONLY = 0;
    private static final int UNCHANGED = -1;
    private static final Path PROCESS = Path.of("/proc/self");

    private final Path dataDir;
    private final int descriptor;
    private final int ownGroup;

    private DataOwner(Path dataDir, int descriptor, int ownGroup) {
        this.dataDir = dataDir;
        this.descriptor = descriptor;
        this.ownGroup = ownGroup;
    }

    /// Changes nothing unless this process is root's and another user owns the member.
    static DataOwner become(Path dataDir) throws IOException {
        Path member = MemberDir.of(dataDir);
        Path owned = Files.exists(member) ? member : dataDir;
        if (!Files.exists(owned) || !Files.exists(PROCESS) || id(PROCESS, "uid") != ROOT || id(owned, "uid") == ROOT) {
            return new DataOwner(dataDir, UNCHANGED, UNCHANGED);
        }
        int user = id(owned, "uid");
        int group = id(owned, "gid");
        int ownGroup = id(PROCESS, "gid");
        DataOwner owner = new DataOwner(dataDir, open(dataDir), ownGroup);
        if (call("setegid", group) != 0 || call("seteuid", user) != 0) {
            owner.close();
            throw new IOException("cannot switch to the user "
                    + Files.getOwner(owned).getName() + ", who owns " + owned + "; run this command as that user");
        }
        return owner;
    }

    /// A path of the data directory that avoids its parents. They may be closed to the owner, as those of a
    /// container's volume are.
    Path dataDir() {
        return descriptor == UNCHANGED ? dataDir : PROCESS.resolve("fd/" + descriptor);
    }

    /// A message with the user's path in place of [#dataDir].
    String withGivenPath(String message) {
        return message.replace(dataDir().toString(), dataDir.toString());
    }

    @Override
    public void close() {
        if (descriptor != UNCHANGED) {
            // These fail only if the IDs could not be changed in the first place.
            var _ = call("seteuid", ROOT);
            var _ = call("setegid", ownGroup);
            var _ = call("close", descriptor);
        }
    }

    private static int id(Path file, String kind) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:" + kind);
    }

    private static int open(Path directory) throws IOException {
        int descriptor;
        try (Arena memory = Arena.ofConfined()) {
            descriptor = (int) CLibrary.function("open", JAVA_INT, ADDRESS, JAVA_INT)
                    .invokeExact(memory.allocateFrom(directory.toAbsolutePath().toString()), READ_ONLY);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call open", e);
        }
        if (descriptor < 0) {
            throw new IOException("cannot open " + directory + "; run this command as its owner");
        }
        return descriptor;
    }

    private static int call(String function, int argument) {
        try {
            return (int) CLibrary.function(function, JAVA_INT, JAVA_INT).invokeExact(argument);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + function, e);
        }
    }
}
