package io.muster.offline;

import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Dump;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.member.replica.StoredState;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.storage.BackupFile;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.EtcdGuard;
import io.muster.storage.MemberDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.ModeFile;
import io.muster.storage.Scratch;
import io.muster.storage.StoppedDir;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The first member of a cluster that starts with the state of another one. Its IDs are random for a backup, and
/// follow from the initial members and the token for a snapshot, as in etcd.
public final class NewCluster {
    /// The peer URL of a member for which none is given.
    public static final String DEFAULT_PEER_URL = "http://localhost:2380";

    private final MemberInfo self;
    private final MemberIdentity identity;
    private final Optional<EtcdOrigin> origin;
    private final Optional<String> backupOrigin;

    private NewCluster(MemberInfo self, MemberIdentity identity, Optional<EtcdOrigin> origin) {
        this(self, identity, origin, Optional.empty());
    }

    private NewCluster(
            MemberInfo self, MemberIdentity identity, Optional<EtcdOrigin> origin, Optional<String> backupOrigin) {
        this.backupOrigin = backupOrigin;
        this.origin = origin;
        this.self = self;
        this.identity = identity;
    }

    /// A founder of a cluster of several members that all start with the same state.
    ///
    /// @param founders in the form of `--initial-cluster`
    /// @param token distinguishes this cluster from others with the same addresses
    /// @throws IllegalArgumentException with a sentence for the user when the values contradict each other
    public static NewCluster of(String name, String founders, String token, List<String> peerUrls) {
        InitialCluster cluster = InitialCluster.parse(founders, token);
        MemberInfo self = cluster.named(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "couldn't find local name \"" + name + "\" in the initial cluster configuration"));
        if (!List.copyOf(self.peerUrls()).equals(peerUrls.stream().sorted().toList())) {
            throw new IllegalArgumentException("--initial-cluster has " + name + "="
                    + String.join(",", self.peerUrls()) + " but --initial-advertise-peer-urls says "
                    + String.join(",", peerUrls));
        }
        return new NewCluster(
                self, new MemberIdentity(cluster.clusterId(), self.id(), cluster.members()), Optional.empty());
    }

    /// An initial member whose IDs are known.
    public static NewCluster of(Membership membership) {
        MemberInfo self = membership.self();
        return new NewCluster(
                self, new MemberIdentity(membership.clusterId(), self.id(), membership.members()), Optional.empty());
    }

    /// The only member of a new cluster, with the addresses of a former member and unused ids. It keeps the origin,
    /// on which the rules for TLS and v3 authentication depend.
    public static NewCluster alone(Backup backup) {
        MemberInfo former = backup.member();
        String token = "backup-" + UUID.randomUUID();
        // A directory lacks the name until shortly after the member has published it. Every start publishes it again.
        String name = former.name().isEmpty() ? "default" : former.name();
        // A single discovery server has no peer URL.
        List<String> peerUrls = former.peerUrls().isEmpty() ? List.of(DEFAULT_PEER_URL) : former.peerUrls();
        MemberInfo self = InitialCluster.member(name, peerUrls, token);
        InitialCluster cluster = new InitialCluster(List.of(self));
        return new NewCluster(self, MemberIdentity.ofBackup(cluster.clusterId(), self), backup.origin());
    }

    /// The only member of a cluster that keeps the ID of a lost one.
    public static NewCluster inPlaceOf(long clusterId, MemberInfo self) {
        return new NewCluster(self, MemberIdentity.ofBackup(clusterId, self), Optional.empty());
    }

    /// The same member with the origin that a snapshot file names, if it names one.
    ///
    /// @throws IllegalArgumentException when the text is not understood
    public NewCluster withOrigin(String text) {
        Optional<EtcdOrigin> named = EtcdOrigin.parse(text);
        if (named.isEmpty() && !text.isEmpty()) {
            throw new IllegalArgumentException(
                    "the snapshot describes its origin in an unknown format; restore it with the release that saved it");
        }
        return new NewCluster(self, identity, named, backupOrigin);
    }

    /// The same member with the origin of a snapshot that etcd saved.
    public NewCluster withOrigin(BoltSnapshot snapshot) throws IOException {
        return new NewCluster(self, identity, Optional.of(snapshot.etcdOrigin()), backupOrigin);
    }

    /// The same member with the origin of a data directory.
    public NewCluster withOrigin(Backup backup) {
        return new NewCluster(self, identity, backup.origin(), backupOrigin);
    }

    /// The same member with a text for [BackupFile#ORIGIN].
    public NewCluster withBackupOrigin(String text) {
        return new NewCluster(self, identity, origin, Optional.of(text));
    }

    public MemberInfo self() {
        return self;
    }

    public List<MemberInfo> members() {
        return identity.members();
    }

    public long clusterId() {
        return identity.clusterId();
    }

    /// Creates the member's folder in a data directory. The directory may exist, as a mount point or with an
    /// empty `member/snap`. After a failure, nothing is left of the folder.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @throws UnusableDataDir when there is data already
    public void begin(Path dataDir, @Nullable Path walDir, StoreImage image) throws IOException {
        begin(dataDir, walDir, image, null);
    }

    /// The same with a v3 store.
    public void begin(Path dataDir, @Nullable Path walDir, StoreImage image, @Nullable V3Dump v3) throws IOException {
        create(
                dataDir,
                walDir,
                image,
                v3 != null,
                made -> StoredState.found(made, walDir, identity, withoutMachines(image), v3));
    }

    /// The same with a history ID that is known beforehand, and with open places up to a target size.
    public void beginSuccessor(Path dataDir, StoreImage image, @Nullable V3Dump v3, long history, int targetSize)
            throws IOException {
        create(dataDir, null, image, v3 != null, made -> {
            try (Storage storage = StoredState.create(made, null, identity, image, v3)) {
                StoredState.succeed(storage, withoutMachines(image), v3, history, targetSize);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void create(Path dataDir, @Nullable Path walDir, StoreImage image, boolean hasV3, Consumer<Path> content)
            throws IOException {
        SnapshotStamp stamp = new SnapshotStamp(image.logTime(), hasV3);
        Path member = MemberDir.in(dataDir);
        requireUnused(dataDir, walDir);
        try (Scratch scratch = Scratch.in(dataDir)) {
            Path made = MemberDir.in(scratch.directory());
            content.accept(scratch.directory());
            if (origin.isPresent()) {
                origin.get().save(scratch.directory());
            }
            // The peer port opens before the member has read its state.
            if (!image.cluster().mode().equals(ClusterMode.UNSET)) {
                ModeFile.write(scratch.directory(), image.cluster().mode());
            }
            if (backupOrigin.isPresent()) {
                BackupFile.ORIGIN.save(made, backupOrigin.get());
            } else if (stamp.time().isAfter(Instant.EPOCH)) {
                BackupFile.STAMP.save(made, stamp.toText());
            }
            EtcdGuard.place(scratch.directory());
            DirectoryChecksums.write(made, walDir != null ? walDir : made.resolve("wal"));
            Directories.delete(member);
            Files.move(made, member);
        } catch (IOException | RuntimeException e) {
            // It had no files, but its subdirectories may belong to others.
            for (Path file : walDir == null ? List.<Path>of() : files(walDir, 1)) {
                Files.delete(file);
            }
            throw e;
        }
    }

    /// Like [#begin], but in place of a stopped member. Returns the directories that keep its files.
    public List<Path> replace(Path dataDir, @Nullable Path walDir, StoreImage image, @Nullable V3Dump v3, Instant now)
            throws IOException {
        try (StoppedDir stopped = StoppedDir.of(dataDir);
                Scratch made = Scratch.in(dataDir)) {
            begin(made.directory(), null, image, v3);
            return stopped.replace(made.directory(), walDir, now);
        }
    }

    /// Fails as [#replace] would if the member runs, and frees the space of earlier attempts.
    public static void prepareReplacement(Path dataDir) throws IOException {
        try (StoppedDir stopped = StoppedDir.of(dataDir)) {
            stopped.deleteLeftovers();
        }
    }

    /// Fails as [#begin] would if there is data already, and frees the space of earlier attempts.
    public static void prepare(Path dataDir, @Nullable Path walDir) throws IOException {
        requireUnused(dataDir, walDir);
        StoppedDir.deleteKilledRestores(dataDir);
    }

    private static void requireUnused(Path dataDir, @Nullable Path walDir) throws IOException {
        if (DataDir.isOurs(dataDir) || !files(MemberDir.in(dataDir), 3).isEmpty()) {
            throw exists(dataDir);
        }
        if (walDir != null && !files(walDir, 1).isEmpty()) {
            throw exists(walDir);
        }
    }

    // Those of the former cluster. The new ones publish themselves.
    private static StoreImage withoutMachines(StoreImage image) {
        return new StoreImage(
                image.index(),
                image.logTime(),
                image.root().without(Backup.MACHINES),
                image.members(),
                image.history(),
                image.access(),
                image.cluster());
    }

    private static List<Path> files(Path directory, int depth) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory, depth, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(file -> !Files.isDirectory(file)).toList();
        }
    }

    private static UnusableDataDir exists(Path directory) {
        return new UnusableDataDir("data-dir \"" + directory + "\" exists; name one that does not");
    }
}
