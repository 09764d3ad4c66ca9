package io.muster.keyspace.server.proxy;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The file in which a proxy keeps the members' peer URLs across restarts. It is `proxy/cluster` in the data
/// directory, `{"PeerURLs":[...]}`, as in etcd 2.3.
public final class ClusterFile {
    // etcd and earlier releases ignore it.
    private static final String CLUSTER_ID = "ClusterID";

    private final Path directory;
    private final Path file;
    private final ObjectMapper json = new ObjectMapper();

    private ClusterFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("cluster");
    }

    /// Whether a proxy has used the directory.
    public static boolean isProxy(Path dataDir) {
        return Files.isDirectory(dataDir.resolve("proxy"));
    }

    /// The cluster that a proxy's discovery token has confirmed; 0 if none. Changes nothing.
    public static long clusterId(Path dataDir) {
        ClusterFile own = new ClusterFile(dataDir.resolve("proxy"));
        try {
            return Long.parseUnsignedLong(
                    own.json
                            .readTree(Files.readAllBytes(own.file))
                            .path(CLUSTER_ID)
                            .asText("0"),
                    16);
        } catch (IOException | NumberFormatException _) {
            return 0;
        }
    }

    /// The peer URLs that a proxy or a standby has saved, if any. Changes nothing.
    public static List<String> peek(Path dataDir) throws IOException {
        return new ClusterFile(dataDir.resolve(isProxy(dataDir) ? "proxy" : "standby"))
                .read()
                .orElse(List.of());
    }

    /// Fails as [#read] does, without changing the directory.
    public static void check(Path dataDir) throws IOException {
        var _ = new ClusterFile(dataDir.resolve("proxy")).read();
    }

    /// The file in a data directory, which thereby becomes a proxy's.
    public static ClusterFile in(Path dataDir) throws IOException {
        return inPart(dataDir.resolve("proxy"));
    }

    /// The file of a standby, whose data directory may become a member's.
    public static ClusterFile ofStandby(Path dataDir) throws IOException {
        return inPart(dataDir.resolve("standby"));
    }

    private static ClusterFile inPart(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        return new ClusterFile(directory);
    }

    /// The peer URLs in the file; empty when there is no file.
    ///
    /// @throws IOException naming the file when it cannot be read or understood
    public Optional<List<String>> read() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<String> urls = new ArrayList<>();
            for (JsonNode url : json.readTree(Files.readAllBytes(file)).path("PeerURLs")) {
                urls.add(url.asText());
            }
            if (urls.isEmpty()) {
                throw new IOException("there are no PeerURLs in it");
            }
            return Optional.of(List.copyOf(urls));
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the proxy's cluster file " + file + ": " + Reason.of(e)
                            + "; remove it to search for the members again",
                    e);
        }
    }

    /// Replaces the file. After a crash, either the previous file or the new one exists.
    ///
    /// @param clusterId 0 if it is not confirmed
    void write(List<String> peerUrls, long clusterId) throws IOException {
        ObjectNode content = json.createObjectNode();
        ArrayNode urls = content.putArray("PeerURLs");
        peerUrls.forEach(urls::add);
        if (clusterId != 0) {
            content.put(CLUSTER_ID, Long.toHexString(clusterId));
        }
        Path draft = directory.resolve("cluster.bak");
        try (FileChannel channel = FileChannel.open(draft, CREATE, TRUNCATE_EXISTING, WRITE)) {
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-------"));
            ByteBuffer bytes = ByteBuffer.wrap(json.writeValueAsBytes(content));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel entries = FileChannel.open(directory, READ)) {
            entries.force(true);
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
