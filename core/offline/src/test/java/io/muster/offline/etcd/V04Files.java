package io.muster.offline.etcd;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/// A writer of files as etcd 0.4 leaves them.
public final class V04Files {
    private static final String NEVER = "0001-01-01T00:00:00Z";

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private long index;

    /// The content of the log so far.
    byte[] log() {
        return log.toByteArray();
    }

    /// Goes on after this Raft index, as when older entries were removed.
    public V04Files after(long raftIndex) {
        index = raftIndex;
        return this;
    }

    public V04Files join(String name, String raftUrl, String etcdUrl) throws IOException {
        return entry(
                1,
                "etcd:join",
                "{\"minVersion\":2,\"maxVersion\":2,\"name\":\"" + name + "\",\"raftURL\":\"" + raftUrl
                        + "\",\"etcdURL\":\"" + etcdUrl + "\"}\n");
    }

    public V04Files set(int term, String key, String value) throws IOException {
        return set(term, key, value, NEVER);
    }

    public V04Files set(int term, String key, String value, String expireTime) throws IOException {
        return entry(
                term,
                "etcd:set",
                "{\"key\":\"" + key + "\",\"value\":\"" + value + "\",\"expireTime\":\"" + expireTime
                        + "\",\"dir\":false}\n");
    }

    public V04Files post(String key, String value) throws IOException {
        return entry(
                1,
                "etcd:create",
                "{\"key\":\"" + key + "\",\"value\":\"" + value + "\",\"expireTime\":\"" + NEVER
                        + "\",\"unique\":true,\"dir\":false}\n");
    }

    /// Appends an entry.
    public V04Files entry(int term, String command, String json) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(message);
        out.writeUInt64(1, ++index);
        out.writeUInt64(2, term);
        out.writeString(3, command);
        if (!json.isEmpty()) {
            out.writeByteArray(4, json.getBytes(StandardCharsets.UTF_8));
        }
        out.flush();
        log.writeBytes("%8x\n".formatted(message.size()).getBytes(StandardCharsets.US_ASCII));
        log.writeBytes(message.toByteArray());
        return this;
    }

    /// Writes the log, and what the machine knows of the others.
    public void write(Path directory, long committed, String... others) throws IOException {
        Files.createDirectories(directory);
        Files.write(directory.resolve("log"), log());
        String peers = Arrays.stream(others)
                .map(name -> "{\"name\":\"" + name + "\",\"connectionString\":\"\"}")
                .collect(Collectors.joining(","));
        Files.writeString(directory.resolve("conf"), "{\"commitIndex\":" + committed + ",\"peers\":[" + peers + "]}");
    }

    /// Writes a snapshot of a store in JSON.
    public static Path snapshot(Path directory, long index, long term, String store) throws IOException {
        String state = Base64.getEncoder().encodeToString(store.getBytes(StandardCharsets.UTF_8));
        String json = "{\"lastIndex\":" + index + ",\"lastTerm\":" + term + ",\"peers\":[],\"state\":\"" + state
                + "\",\"path\":\"x\"}";
        CRC32 sum = new CRC32();
        sum.update(json.getBytes(StandardCharsets.UTF_8));
        Path file = Files.createDirectories(directory.resolve("snapshot")).resolve(term + "_" + index + ".ss");
        return Files.writeString(file, "%08x\n".formatted(sum.getValue()) + json);
    }
}
