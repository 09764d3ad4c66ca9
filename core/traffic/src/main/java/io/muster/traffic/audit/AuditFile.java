package io.muster.traffic.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The file of an audit log, for one thread. It rotates, and follows its path when another program moves the file.
/// A pipe or a device is only written.
public final class AuditFile {
    private static final int FILES = 8;
    private static final long MAX_RESERVE_BYTES = 512 << 20;

    private static final int TYPE_BITS = 0xf000;
    private static final int SOCKET = 0xc000;

    // These paths cannot be opened if they lead to systemd's socket. If they lead to a file, a second descriptor would
    // have its own position, and the server's log would overwrite the lines.
    private static final Map<String, FileDescriptor> INHERITED = Map.of(
            "/dev/stdout", FileDescriptor.out,
            "/dev/fd/1", FileDescriptor.out,
            "/proc/self/fd/1", FileDescriptor.out,
            "/dev/stderr", FileDescriptor.err,
            "/dev/fd/2", FileDescriptor.err,
            "/proc/self/fd/2", FileDescriptor.err);

    private final AuditSettings settings;
    private final Path path;
    private final InstantSource clock;
    private final RotatedFiles rotated;
    // Never closed, because the process shares it.
    private final @Nullable FileChannel inherited;

    private @Nullable FileChannel channel;
    private boolean regular;
    private @Nullable Object identity;
    private @Nullable FileStore dataDisk;
    private boolean torn;
    private boolean preparing = true;
    private long starts;

    AuditFile(AuditSettings settings, InstantSource clock) {
        this.settings = settings;
        this.path = settings.file().toAbsolutePath().normalize();
        this.clock = clock;
        long share = settings.maxBytes() / FILES;
        this.rotated = new RotatedFiles(settings.maxBytes() - share, share);
        FileDescriptor descriptor = INHERITED.get(path.toString());
        this.inherited = descriptor == null ? null : new FileOutputStream(descriptor).getChannel();
    }

    /// Creates the file if necessary, and fails unless it can be written and rotated.
    public static void check(AuditSettings settings) throws IOException {
        AuditFile file = new AuditFile(settings, InstantSource.system());
        if (file.inherited != null) {
            return;
        }
        Path data = settings.dataDir().toAbsolutePath().normalize();
        if (data.equals(file.path.getParent()) && Files.notExists(data)) {
            Files.createDirectories(
                    data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        // Opening a pipe waits for its reader, and closing it ends that.
        boolean special = Files.exists(file.path)
                && Files.readAttributes(file.path, BasicFileAttributes.class).isOther();
        if (!special) {
            var _ = file.open();
            file.close();
        } else if (((Integer) Files.getAttribute(file.path, "unix:mode") & TYPE_BITS) == SOCKET) {
            throw new IOException("it is a socket");
        }
        Path needed = file.regular ? directory(file.path.toRealPath()) : file.path;
        if (!Files.isWritable(needed)) {
            throw new AccessDeniedException(needed.toString());
        }
    }

    /// The size at which a file is rotated.
    long maxFileBytes() {
        return settings.maxBytes() / FILES;
    }

    /// How often lines have gone to an empty file.
    long starts() {
        return starts;
    }

    /// Appends whole lines. After a failure, the buffer's position is the number of bytes that were written.
    void append(ByteBuffer lines) throws IOException {
        try {
            FileChannel out = inherited != null ? inherited : prepare(lines.remaining());
            if (torn) {
                out.write(ByteBuffer.wrap(new byte[] {'\n'}));
                torn = false;
            }
            while (lines.hasRemaining()) {
                out.write(lines);
            }
        } catch (IOException e) {
            torn |= lines.position() > 0 && lines.get(lines.position() - 1) != '\n';
            close();
            throw e;
        }
    }

    /// Fsyncs and closes the file. The next lines open it again.
    void close() throws IOException {
        try (FileChannel open = channel) {
            channel = null;
            if (open != null && open.isOpen() && regular) {
                open.force(false);
            }
        }
    }

    private FileChannel prepare(int bytes) throws IOException {
        if (channel != null && regular && !Objects.equals(identity, identityAtPath())) {
            close();
        }
        FileChannel out = channel != null ? channel : open();
        if (regular && out.size() > 0 && out.size() + bytes > maxFileBytes()) {
            close();
            rotated.add(path.toRealPath(), clock.instant());
            out = open();
        } else if (regular && preparing && out.size() > maxFileBytes() / 2) {
            preparing = rotated.prepare(path.toRealPath());
        }
        starts += regular && out.size() == 0 ? 1 : 0;
        if (dataDisk != null) {
            long reserve = settings.minFreeBytes() + Math.min(MAX_RESERVE_BYTES, dataDisk.getTotalSpace() / 10);
            if (dataDisk.getUsableSpace() < reserve) {
                throw new IOException(
                        "it leaves the last " + (reserve >> 20) + " MiB of the disk to the member's data");
            }
        }
        return out;
    }

    private FileChannel open() throws IOException {
        FileChannel opened = FileChannel.open(
                path,
                Set.of(CREATE, WRITE, APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        channel = opened;
        // `/dev/fd/3` may lead to a file that belongs to somebody else.
        regular = Files.isRegularFile(path)
                && !directory(path).equals(Path.of("/dev"))
                && !path.startsWith("/dev/fd")
                && !path.startsWith("/proc");
        if (regular) {
            identity = identityAtPath();
            hideFromOthers();
            torn = endsInsideLine();
            FileStore disk = Files.getFileStore(path);
            dataDisk = Files.exists(settings.dataDir()) && disk.equals(Files.getFileStore(settings.dataDir()))
                    ? disk
                    : null;
        }
        return opened;
    }

    // Access for the group may be meant for a log collector.
    private void hideFromOthers() throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        if (permissions.removeAll(PosixFilePermissions.fromString("------rwx"))) {
            Files.setPosixFilePermissions(path, permissions);
        }
    }

    private boolean endsInsideLine() throws IOException {
        try (FileChannel in = FileChannel.open(path)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            long size = in.size();
            return size > 0 && in.read(last, size - 1) == 1 && last.get(0) != '\n';
        }
    }

    private @Nullable Object identityAtPath() throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private static Path directory(Path file) {
        return Objects.requireNonNullElse(file.getParent(), file);
    }
}
