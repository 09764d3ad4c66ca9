package io.muster.etcdctl;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.V3Table;
import io.muster.keyspace.server.offline.EtcdDb;
import io.muster.keyspace.server.offline.NewCluster;
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.wire.JsonWriter;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MessageJson;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Dump;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/// The `snapshot` commands. A saved file is complete and checked, or absent.
final class SnapshotCommands {
    /// Permissions for files that contain keys.
    static final FileAttribute<?> FOR_OWNER_ALONE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private SnapshotCommands() {}

    /// The current content of a member's v2 store.
    static SnapshotFile.Content fetch(Cluster cluster) throws CommandFailure {
        BytesInMemory bytes = new BytesInMemory();
        download(cluster, "?v3=false", bytes::emptied);
        return parse(bytes, sender(cluster), SnapshotFile::read);
    }

    private static String sender(Cluster cluster) {
        return "what " + cluster.list(",") + " sent";
    }

    private static void download(Cluster cluster, String query, Supplier<OutputStream> target) throws CommandFailure {
        HttpResponse reply;
        try {
            reply = cluster.download("/v2/snapshot" + query, target);
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.BAD_ARGUMENTS);
        }
        if (reply.status() == 404) {
            throw fault(cluster.list(",")
                    + " serves no snapshots, since it is no keyspace-server, or has --enable-v2=false and no v3 data");
        }
        if (reply.status() != 200) {
            throw fault(MessageJson.read(reply.body()).orElse("unexpected HTTP status " + reply.status()));
        }
    }

    static ExitCode save(Cluster cluster, String name, Terminal terminal) throws CommandFailure {
        Path file = Path.of(name);
        Path part = Path.of(name + ".part");
        try {
            Files.deleteIfExists(part);
            try (FileChannel channel = FileChannel.open(part, Set.of(CREATE_NEW, READ, WRITE), FOR_OWNER_ALONE)) {
                BytesInFile bytes = new BytesInFile(channel, new FileProgress(name, terminal));
                download(cluster, "", bytes::emptied);
                var _ = parse(bytes, sender(cluster), SnapshotFile::check);
                channel.force(true);
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw fault("cannot write " + Reason.of(file, e));
        }
        terminal.printLine("Snapshot saved at " + name);
        return ExitCode.OK;
    }

    private interface Parser<T> {
        T apply(SnapshotFile.Bytes bytes) throws CommandFailure;
    }

    private record Status(SnapshotFile.Content content, long size) {}

    static ExitCode status(String name, String format, Terminal terminal) throws CommandFailure {
        Status status =
                read(name, terminal, bytes -> new Status(SnapshotFile.readWithoutValues(bytes), bytes.length()));
        SnapshotFile.Content content = status.content();
        String hash = Integer.toHexString(content.hash());
        long index = content.v3().map(V3Dump::revision).orElse(content.image().index());
        long keys = content.keys() + content.v3().map(V3Dump::keys).orElse(0L);
        String revision = Long.toUnsignedString(index);
        List<String> row = List.of(hash, revision, String.valueOf(keys), GoText.size(status.size()));
        terminal.printLine(
                switch (format) {
                    case "simple" -> String.join(", ", row);
                    case "json" -> {
                        JsonWriter json = new JsonWriter().open();
                        json.member("hash", Integer.toUnsignedLong(content.hash()));
                        json.unsigned("revision", index);
                        json.member("totalKey", keys).member("totalSize", status.size());
                        yield new String(json.close().toByteArray(), StandardCharsets.UTF_8);
                    }
                    case "fields" ->
                        "\"Hash\" : " + Integer.toUnsignedLong(content.hash()) + "\n\"Revision\" : " + revision
                                + "\n\"Keys\" : " + keys + "\n\"Size\" : " + status.size();
                    case "table" -> V3Table.of(List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"), List.of(row));
                    default -> throw fault("no such format: " + format + "; give simple, json, table or fields");
                });
        return ExitCode.OK;
    }

    static ExitCode restore(
            String name,
            String member,
            String founders,
            String token,
            List<String> peerUrls,
            OptionalLong bump,
            DataDirCommands.DataDirPaths to,
            Terminal terminal)
            throws CommandFailure {
        // The v3 store is copied from the open file.
        return read(name, terminal, bytes -> {
            SnapshotFile.Content content = SnapshotFile.read(bytes);
            try {
                NewCluster cluster =
                        NewCluster.of(member, founders, token, peerUrls).withOrigin(content.origin());
                return new DataDirCommands(terminal).restore(cluster, to, content, bump);
            } catch (IllegalArgumentException e) {
                throw fault(String.valueOf(e.getMessage()));
            }
        });
    }

    /// Fails, naming the content, when the file is etcd's v3 store.
    static void refuseV3(String name) throws IOException, CommandFailure {
        Optional<String> v3 = EtcdDb.describe(Path.of(name));
        if (v3.isPresent()) {
            throw fault(name + " is not a snapshot of a Muster keyspace, but etcd's v3 store, which holds " + v3.get()
                    + "; Muster does not migrate v3 data, so use etcd's own tools on this file");
        }
    }

    private static <T> T read(String name, Terminal terminal, Parser<T> parser) throws CommandFailure {
        Path file = Path.of(name);
        try {
            refuseV3(name);
            if (Files.isRegularFile(file)) {
                try (FileChannel channel = FileChannel.open(file)) {
                    return parse(new BytesInFile(channel, new FileProgress(name, terminal)), name, parser);
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
            // A pipe can be read only once.
            BytesInMemory bytes = new BytesInMemory();
            Files.copy(file, bytes);
            return parse(bytes, name, parser);
        } catch (IOException e) {
            throw fault("cannot read " + Reason.of(file, e));
        }
    }

    private static <T> T parse(SnapshotFile.Bytes bytes, String name, Parser<T> parser) throws CommandFailure {
        try {
            return parser.apply(bytes);
        } catch (MalformedBytesException e) {
            throw fault(name + " " + e.getMessage());
        }
    }

    private static CommandFailure fault(String message) {
        return new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: " + message);
    }
}
