package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.store.ObjectStore;
import io.muster.common.bytes.ByteSink;
import io.muster.common.os.Reason;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.backup.BackupKey;
import io.muster.member.bolt.BoltExport;
import io.muster.member.replica.AppliedState;
import io.muster.member.v3.StoreBytes;
import io.muster.offline.BoltSnapshot;
import io.muster.storage.SnapshotContent;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads and writes the objects of one timeline.
public record Timeline(ObjectStore store, TimelineId id, Optional<BackupKey> key) {
    private static final int MAX_HEAD_BYTES = 4096;
    private static final Comparator<BackupObject> ORDER =
            Comparator.comparingLong(BackupObject::index).thenComparing(BackupObject::time);

    /// The ID of the key in use; empty without one.
    public String keyId() {
        return key.map(BackupKey::id).orElse("");
    }

    /// Reads the head, which is never encrypted.
    ///
    /// @throws DamagedObject also if there is none
    public Head head() throws IOException {
        var bytes = new ByteArrayOutputStream();
        get(headName(), in -> bytes.write(in.readNBytes(MAX_HEAD_BYTES)));
        return Head.read(Envelope.open(headName(), bytes.toByteArray()));
    }

    /// The head, unless it is missing or damaged.
    public Optional<Head> soundHead() throws IOException {
        try {
            return Optional.of(head());
        } catch (DamagedObject e) {
            return Optional.empty();
        }
    }

    /// Fails if the timeline is encrypted with a key that is not the given one.
    public void requireKeyOf(Head head) throws IOException {
        if (!head.keyId().isEmpty() && !head.keyId().equals(keyId())) {
            throw new IOException("the backup is encrypted with the key " + head.keyId() + ", but --backup-key-file "
                    + (key.isEmpty() ? "is not set" : "has the wrong key " + keyId()));
        }
    }

    /// The same check, as far as it is possible also without a head.
    public void requireKey() throws IOException {
        Optional<Head> head = soundHead();
        if (head.isPresent()) {
            requireKeyOf(head.get());
        } else if (key.isEmpty() && snapshots().stream().anyMatch(Full::encrypted)) {
            throw new IOException("the backup is encrypted, but --backup-key-file is not set");
        }
    }

    /// Oldest first.
    public List<Full> snapshots() throws IOException {
        return list(BackupObject.SNAPSHOTS, 0, Full.class);
    }

    /// Those with entries after an index, oldest first.
    public List<Changes> changesAfter(long index) throws IOException {
        return list(BackupObject.CHANGES, index + 1, Changes.class);
    }

    public void put(Head head) throws IOException {
        store.put(headName(), out -> Envelope.write(headName(), head::writeTo, out));
    }

    public void put(Changes object, LogPart part) throws IOException {
        upload(object, out -> Envelope.write(name(object), part::writeTo, out));
    }

    /// Uploads a snapshot in etcd's format.
    public void put(Full object, AppliedState state, String origin, BoltSnapshot.Observer progress) throws IOException {
        var label = new ByteArrayOutputStream();
        Envelope.write(
                name(object),
                out -> {
                    out.writeLong(state.mark().index());
                    out.writeLong(state.mark().clockMillis());
                },
                label);
        BoltExport export = BoltExport.of(state.content(), origin).forReplay(label.toByteArray());
        upload(object, out -> StoreBytes.copy(to -> export.write(progress.of("uploading", 0, to)), out));
    }

    public LogPart read(Changes object) throws IOException {
        var bytes = new ByteArrayOutputStream();
        download(object, bytes::write);
        return LogPart.read(Envelope.open(name(object), bytes.toByteArray()));
    }

    /// Downloads, decrypts and verifies a snapshot, and returns what the log up to it means for the v3 store.
    public V3Mark read(Full object, Path file, BoltSnapshot.Observer progress) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            download(object, progress.of("downloading", object.size(), StoreBytes.sink(out)));
        } catch (UncheckedIOException e) {
            throw new IOException("cannot write " + Reason.of(file, e), e);
        }
        if (BoltSnapshot.checksum(file, progress) != BoltSnapshot.Checksum.VALID) {
            throw new DamagedObject(name(object), "is damaged: its checksum does not match");
        }
        try (BoltSnapshot snapshot = BoltSnapshot.open(file, progress)) {
            DataInputStream label = Envelope.open(name(object), snapshot.replayLabel());
            return new V3Mark(label.readLong(), label.readLong());
        }
    }

    public void delete(Full snapshot) throws IOException {
        store.delete(name(snapshot));
    }

    /// Deletes the changes that end before an index.
    public void deleteChangesBefore(long index) throws IOException {
        store.list(
                id + "/" + BackupObject.CHANGES, BackupObject.sortKey(0), BackupObject.sortKey(index), (name, size) -> {
                    if (BackupObject.parse(name, size).orElse(null) instanceof Changes changes) {
                        store.delete(name(changes));
                    }
                });
    }

    public void deleteAll() throws IOException {
        for (Full snapshot : snapshots()) {
            delete(snapshot);
        }
        deleteChangesBefore(Long.MAX_VALUE);
        store.delete(headName());
    }

    public String name(BackupObject object) {
        return id + "/" + object.name();
    }

    private String headName() {
        return id + "/head";
    }

    private <T extends BackupObject> List<T> list(String folder, long from, Class<T> kind) throws IOException {
        List<T> found = new ArrayList<>();
        store.list(
                id + "/" + folder,
                BackupObject.sortKey(from),
                BackupObject.sortKey(Long.MAX_VALUE),
                (name, size) -> BackupObject.parse(name, size)
                        .filter(kind::isInstance)
                        .map(kind::cast)
                        .ifPresent(found::add));
        found.sort(ORDER);
        return found;
    }

    private void upload(BackupObject object, SnapshotContent content) throws IOException {
        store.put(name(object), key.isEmpty() ? content : out -> OpenPgp.encrypt(key.get(), content, out));
    }

    private void download(BackupObject object, ByteSink to) throws IOException {
        // Anyone with access to the target could have written an object that is not encrypted.
        if (object.encrypted() != key.isPresent()) {
            throw new IOException("the object " + name(object)
                    + (object.encrypted()
                            ? " is encrypted; pass --backup-key-file"
                            : " is not encrypted; if you expect that, omit --backup-key-file"));
        }
        get(name(object), key.isEmpty() ? in -> copy(in, to) : in -> OpenPgp.decrypt(key.get(), name(object), in, to));
    }

    private void get(String name, ObjectStore.Reader reader) throws IOException {
        try {
            store.get(name, reader);
        } catch (NoSuchFileException e) {
            throw new DamagedObject(name, "is missing");
        }
    }

    static void copy(InputStream from, ByteSink to) throws IOException {
        byte[] buffer = new byte[1 << 16];
        for (int count; (count = from.readNBytes(buffer, 0, buffer.length)) > 0; ) {
            to.take(buffer, 0, count);
        }
    }
}
