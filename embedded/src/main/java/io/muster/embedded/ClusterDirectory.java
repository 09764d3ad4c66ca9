package io.muster.embedded;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.http.tls.SelfSigned;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.PendingAddresses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster's directory, with one data directory per member, and the ports that belong to those.
final class ClusterDirectory implements AutoCloseable {
    // A second attempt on a file lock would release this process's first lock.
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path root;
    private final boolean temporary;
    private final List<Seat> seats = new ArrayList<>();
    private boolean created;

    /// The name, data directory and ports of one member.
    record Seat(String name, Path dataDir, PortLease ports) {}

    /// @param persistent null for a temporary directory
    ClusterDirectory(@Nullable Path persistent) throws IOException {
        if (persistent != null) {
            Directories.checkWritable(persistent);
        }
        temporary = persistent == null;
        root = (persistent == null
                        ? Files.createTempDirectory("muster-embedded-")
                        : Files.createDirectories(persistent))
                .toRealPath();
        if (!OPEN.add(root)) {
            throw new MusterException(root + " is in use by another cluster; close that, or choose another directory");
        }
    }

    /// Reserves the ports of the existing members, or free ones for a new cluster.
    List<Seat> reserve(int members, String peerScheme) throws IOException {
        List<String> names = IntStream.rangeClosed(1, members)
                .mapToObj(number -> "m" + number)
                .toList();
        List<String> found;
        try (Stream<Path> files = Files.list(root)) {
            found = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("m\\d+|member"))
                    .sorted()
                    .toList();
        }
        if (!found.isEmpty() && !found.equals(names)) {
            throw new MusterException(root + " contains " + found + ", but members(" + members + ") needs " + names
                    + "; move missing directories back, set the original number, or choose another directory");
        }
        Lineage.requireSame(found.stream()
                .flatMap(name -> Lineage.stored(root.resolve(name)).stream())
                .toList());
        created = found.isEmpty();
        for (String name : names) {
            Path dataDir = root.resolve(name);
            // Creating it fails if another process has just done so.
            seats.add(
                    created
                            ? new Seat(
                                    name,
                                    Files.createDirectory(
                                            dataDir,
                                            PosixFilePermissions.asFileAttribute(
                                                    PosixFilePermissions.fromString("rwx------"))),
                                    PortLease.any())
                            : new Seat(name, dataDir, storedPorts(dataDir, peerScheme)));
        }
        return List.copyOf(seats);
    }

    /// The cluster's self-signed certificate, which is created once. Unusable files are replaced, so their directory
    /// has a name that the user's own keys do not have.
    TlsFiles certificate() throws UnusableTls {
        return SelfSigned.in(
                root.resolve("muster-tls"), List.of(PortLease.HOST, "localhost"), 20, InstantSource.system());
    }

    /// Deletes the members of a cluster whose first start has failed.
    void discardIfNew() throws IOException {
        if (created) {
            for (Seat seat : seats) {
                Directories.delete(seat.dataDir());
            }
        }
    }

    @Override
    public void close() throws IOException {
        OPEN.remove(root);
        for (Seat seat : seats) {
            seat.ports().close();
        }
        if (temporary) {
            Directories.delete(root);
        }
    }

    private static PortLease storedPorts(Path dataDir, String scheme) throws IOException {
        URI peer = DataDir.inspect(dataDir)
                .map(PendingAddresses.read(dataDir)::applyTo)
                .flatMap(identity -> identity.members().stream()
                        .filter(member -> member.id() == identity.memberId())
                        .findFirst())
                .map(member -> URI.create(member.peerUrls().getFirst()))
                .orElseThrow(
                        () -> new MusterException(
                                dataDir
                                        + " contains no member; restore it, wait if another process is creating it, or choose another directory; if the first start() was killed, delete all members' directories"));
        if (!PortLease.HOST.equals(peer.getHost()) || !scheme.equals(peer.getScheme())) {
            throw new MusterException("the member in " + dataDir + " has the peer URL " + peer + ", not one at "
                    + scheme + "://" + PortLease.HOST + "; use its original peer TLS flags, or run etcdctl readdress");
        }
        return PortLease.of(peer.getPort())
                .orElseThrow(
                        () -> new MusterException(
                                "the member in " + dataDir + " needs the ports "
                                        + (peer.getPort() - 1) + " to " + (peer.getPort() + 1)
                                        + "; stop what uses them, such as a copy of it or the same cluster in another process, or run etcdctl readdress; peer ports must be 3 or more apart"));
    }
}
