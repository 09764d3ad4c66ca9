package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.http.tls.SelfSigned;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.proxy.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who may read what a member stores.
class FilePermissionsTest {
    private static final MemberInfo SELF = new MemberInfo(7, "m7", List.of("http://127.0.0.1:2380"), List.of());

    @TempDir
    private Path scratch;

    @Test
    void whatIsNewIsItsOwnersAlone() throws IOException {
        Path data = scratch.resolve("above/data");
        Path log = scratch.resolve("log");

        fill(data, log);

        assertEquals(Set.of("rwx------ directory", "rw------- file"), rights(scratch.resolve("above")));
        assertEquals(Set.of("rwx------ directory", "rw------- file"), rights(log));
    }

    @Test
    void whoeverMakesADataDirectoryFirstMakesItForItsOwner() throws Exception {
        Path member = scratch.resolve("member");
        Path proxy = scratch.resolve("proxy");

        SelfSigned.in(member.resolve("fixtures/peer"), List.of("127.0.0.1"), InstantSource.system());
        ClusterFile.in(proxy);

        assertEquals(Set.of("rwx------ directory", "rw------- file"), rights(member));
        assertEquals(Set.of("rwx------ directory"), rights(proxy));
    }

    @Test
    void aCopyIsItsOwnersAloneAlsoWhenTheOriginalIsNot() throws IOException {
        Path data = scratch.resolve("data");
        fill(data, null);
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
        Path copy = Files.createTempDirectory(scratch, "copy");

        DataDirCopy.make(data, null, copy, true);

        assertEquals(Set.of("rwx------ directory", "rw------- file"), rights(copy));
    }

    @Test
    void ofADirectoryThatOthersMayUseTheOperatorIsTold() throws IOException {
        Path data = Files.createDirectory(scratch.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        assertEquals(Optional.empty(), FilePermissions.warning(data));

        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertEquals(
                Optional.of("users other than its owner can access directory " + data
                        + " (rwxr-xr-x), which holds all keys and"
                        + " the hashes of passwords; unless you want that, run: chmod 700 " + data),
                FilePermissions.warning(data));
    }

    /// It may be there for backups.
    @Test
    void aGroupThatMayReadADirectoryMayReadWhatIsMadeInIt() throws IOException {
        Path data = Files.createDirectory(scratch.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));

        fill(data, null);

        assertEquals(Set.of("rwxr-x--- directory", "rw-r----- file"), rights(data));
    }

    private static void fill(Path data, @Nullable Path log) throws IOException {
        DataDir opened = DataDir.open(data, log, new MemberIdentity(1, SELF.id(), List.of(SELF)));
        try (Storage storage =
                Storage.open(opened, new FileDisk(), new SegmentSizes(4096, 8192), new Retention(2, 1))) {
            List<Long> ids = List.of(SELF.id());
            storage.save(new SnapshotMeta(1, 1, new SnapshotMeta.Group(0, ids, ids)), out -> out.write(new byte[9]));
            storage.log().append(new LogRecord.Vote(3, 7));
            storage.log().flush();
        }
        opened.setLacking(true);
        DirectoryChecksums.write(MemberDir.in(data), log == null ? data.resolve("member/wal") : log);
    }

    private static Set<String> rights(Path top) throws IOException {
        Set<String> rights = new TreeSet<>();
        try (Stream<Path> paths = Files.walk(top)) {
            for (Path path : paths.toList()) {
                rights.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                        + (Files.isDirectory(path) ? " directory" : " file"));
            }
        }
        return rights;
    }
}
