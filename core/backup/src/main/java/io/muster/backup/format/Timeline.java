package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads and writes the objects in a timeline's folder, whichever [Branch] they belong to.
public record Timeline(ObjectStore store, TimelineId id, Optional<BackupKey> key) {
    // That of the object which stops 0.3.0. Listings end before it.
    private static final long STOP_INDEX = Long.MAX_VALUE - 1;
    // Objects overlap only where two members have uploaded at once.
    private static final int OVERLAPS_MAX = 16;
    private static final Comparator<BackupObject> ORDER =
            Comparator.comparingLong(BackupObject::index).thenComparing(BackupObject::time);

    /// The ID of the key in use; empty without one.
    public String keyId() {
        return key.map(BackupKey::id).orElse("");
    }

    public HeadFolder heads() {
        return new HeadFolder(store, id);
    }

    public ClaimFolder claims() {
        return new ClaimFolder(store, id);
    }

    /// Reads the newest head.
    ///
    /// @throws DamagedObject also if there is none
    public Head head() throws IOException {
        return heads().newest();
    }

    /// The newest head, unless it is missing or damaged.
    public Optional<Head> soundHead() throws IOException {
        return heads().latest().head();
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
        Optional<Head> head;
        try {
            head = soundHead();
        } catch (UnreadableObject e) {
            head = Optional.empty();
        }
        if (head.isPresent()) {
            requireKeyOf(head.get());
        } else if (key.isEmpty() && snapshots().stream().anyMatch(Full::encrypted)) {
            throw new IOException("the backup is encrypted, but --backup-key-file is not set");
        }
    }

    /// Oldest first.
    public List<Full> snapshots() throws IOException {
        return snapshotsAfter(-1);
    }

    public List<Full> snapshotsAfter(long index) throws IOException {
        return list(BackupObject.SNAPSHOTS, index + 1, STOP_INDEX, Full.class);
    }

    /// Those with entries after an index, oldest first.
    public List<Changes> changesAfter(long index) throws IOException {
        return changesBetween(index, STOP_INDEX);
    }

    /// Those that end between two indexes, exclusive.
    public List<Changes> changesBetween(long after, long before) throws IOException {
        return list(BackupObject.CHANGES, after + 1, before, Changes.class);
    }

    /// The logs in the folder; one, unless it has forked.
    public List<Branch> branches() throws IOException {
        return branchesAfter(-1);
    }

    /// The same, from only the objects with entries after an index.
    public List<Branch> branchesAfter(long index) throws IOException {
        // In this order, what a running cluster adds meanwhile leaves no apparent gap.
        return BranchSorter.sort(this, soundHead(), snapshotsAfter(index), changesAfter(index));
    }

    /// Like [#branchesAfter], from no earlier than the last snapshot but one, and at least with the objects after the
    /// head. A single branch has all snapshots.
    ///
    /// A fork may appear while a snapshot is taken, and end before it. The uploader looks this far back
    /// before the next snapshot, so no fork ends earlier.
    public List<Branch> recentBranches(long listedThrough) throws IOException {
        Optional<Head> head = soundHead();
        List<Full> snapshots = snapshots();
        long base = snapshots.reversed().stream()
                        .mapToLong(Full::index)
                        .distinct()
                        .limit(2)
                        .min()
                        .orElse(0)
                - 1;
        long after = head.map(found -> Math.min(found.index() - 1, Math.max(base, listedThrough)))
                .orElse(base);
        List<Changes> changes = changesAfter(after);
        List<Branch> recent = BranchSorter.sort(
                this,
                head,
                snapshots.stream().filter(each -> each.index() > after).toList(),
                changes);
        return recent.size() > 1 ? branches() : List.of(new Branch(id, head, snapshots, changes, Long.MAX_VALUE));
    }

    /// The object that has an entry, from one short listing.
    public Optional<Changes> changesWith(long index) throws IOException {
        return store.first(id.folder() + "/" + BackupObject.CHANGES, BackupObject.sortKey(index), OVERLAPS_MAX).stream()
                .flatMap(name -> BackupObject.parse(name, 0).stream())
                .flatMap(object -> object instanceof Changes changes ? Stream.of(changes) : Stream.empty())
                .filter(each -> each.first() <= index && each.index() < STOP_INDEX)
                .findFirst();
    }

    /// Why [#soundHead] is empty.
    public String headProblem() throws IOException {
        try {
            var _ = head();
        } catch (DamagedObject e) {
            return Reason.of(e);
        }
        return "the object " + id + "/head is missing or damaged";
    }

    /// Whether these objects are from several logs.
    public boolean areForked(List<Full> snapshots, List<Changes> changes) throws IOException {
        return BranchSorter.sort(this, Optional.empty(), snapshots, changes).size() > 1;
    }

    /// Reads one of the entries of an object. Empty if that is damaged, or if the key is not set.
    public Optional<LogPoint> pointIn(Changes object, long index) throws IOException {
        if (object.encrypted() && key.isEmpty()) {
            return Optional.empty();
        }
        try {
            LogPart part = new Timeline(store, id, key.filter(_ -> object.encrypted())).read(object);
            return Optional.of(LogPoint.of(index, part.entries().get((int) (index - object.first()))));
        } catch (DamagedObject e) {
            return Optional.empty();
        }
    }

    /// Whether the folder has no head, snapshot or changes.
    public boolean isUnused() throws IOException {
        return heads().isEmpty() && snapshots().isEmpty() && changesAfter(0).isEmpty();
    }

    /// Writes the first head, whose claim must be the only one in the [ClaimFolder].
    public void begin(Head head) throws IOException {
        if (head.isAppendOnly()) {
            heads().putMarker();
        }
        put(head);
    }

    /// Continues a timeline of format 1 with a head of format 2.
    public void upgrade(Head head) throws IOException {
        // 0.3.0 does not see the objects that follow. It takes this one for the last changes, and fails on its format.
        Changes stop = new Changes(STOP_INDEX, Instant.EPOCH, 1, key.isPresent(), 0);
        upload(stop, out -> Envelope.write(name(stop), _ -> {}, out), _ -> true);
        put(head);
        try {
            heads().putMarker();
        } catch (IOException e) {
            // The target may not replace objects. The marker would only make 0.3.0 fail earlier.
        }
    }

    public void put(Head head) throws IOException {
        heads().put(head);
    }

    /// Uploads changes, unless the target keeps an object with this name and the same entries.
    public void put(Changes object, LogPart part) throws IOException {
        upload(object, out -> Envelope.write(formatOf(object), name(object), part::writeTo, out), _ -> read(object)
                .hasEntriesOf(part));
    }

    /// Uploads a snapshot in etcd's format.
    public void put(Full object, AppliedState state, String origin, BoltSnapshot.Observer progress) throws IOException {
        var label = new ByteArrayOutputStream();
        Envelope.write(
                formatOf(object),
                name(object),
                out -> {
                    out.writeLong(state.mark().index());
                    out.writeLong(state.mark().clockMillis());
                },
                label);
        BoltExport export = BoltExport.of(state.content(), origin).forReplay(label.toByteArray());
        // In format 2, the name identifies the state. An object never appears in part.
        upload(
                object,
                out -> StoreBytes.copy(to -> export.write(progress.of("uploading", 0, to)), out),
                size -> object.point().isKnown() && size > 0);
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
                id.folder() + "/" + BackupObject.CHANGES,
                BackupObject.sortKey(0),
                BackupObject.sortKey(index),
                (name, size) -> {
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
        heads().deleteAll();
        claims().deleteAll();
    }

    public String name(BackupObject object) {
        return id.folder() + "/" + object.name();
    }

    private static int formatOf(BackupObject object) {
        return object.point().isKnown() ? Envelope.FORMAT : Envelope.FIRST_FORMAT;
    }

    private <T extends BackupObject> List<T> list(String folder, long from, long before, Class<T> kind)
            throws IOException {
        List<T> found = new ArrayList<>();
        store.list(
                id.folder() + "/" + folder,
                BackupObject.sortKey(from),
                BackupObject.sortKey(before),
                (name, size) -> BackupObject.parse(name, size)
                        .filter(kind::isInstance)
                        .map(kind::cast)
                        .ifPresent(found::add));
        found.sort(ORDER);
        return found;
    }

    private void upload(BackupObject object, SnapshotContent content, AppendOnly.Comparison same) throws IOException {
        AppendOnly.put(
                store, name(object), key.isEmpty() ? content : out -> OpenPgp.encrypt(key.get(), content, out), same);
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
        } catch (UnreadableObject e) {
            throw e.isArchived() ? new DamagedObject(name, UnreadableObject.ARCHIVED) : e;
        }
    }

    static void copy(InputStream from, ByteSink to) throws IOException {
        byte[] buffer = new byte[1 << 16];
        for (int count; (count = from.readNBytes(buffer, 0, buffer.length)) > 0; ) {
            to.take(buffer, 0, count);
        }
    }
}
