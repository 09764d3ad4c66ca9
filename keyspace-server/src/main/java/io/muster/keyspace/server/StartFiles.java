package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.keyspace.server.start.StartSequence;
import io.muster.keyspace.server.start.step.AgreementState;
import io.muster.keyspace.server.start.step.LocalData;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.member.peer.Residence;
import io.muster.storage.AgreementFile;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.History;
import io.muster.storage.MemberDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import io.muster.storage.RegistrationFile;
import io.muster.storage.RemovalMark;
import io.muster.storage.SegmentSizes;
import io.muster.storage.StagingDir;
import io.muster.storage.StoppedDir;
import io.muster.storage.SupersededMark;
import io.muster.storage.UnusableDataDir;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/// The files that the start sequence reads and writes. Every method may throw [UnusableDataDir].
record StartFiles(ServerConfig config) {

    LocalData read() throws StartFailure {
        Path dataDir = config.dataDir();
        PendingAddresses pending = PendingAddresses.read(dataDir);
        Optional<MemberIdentity> identity = DataDir.inspect(dataDir);
        boolean removed = RemovalMark.isSet(dataDir);
        boolean superseded = SupersededMark.isSet(dataDir);
        if (identity.isPresent()) {
            var member = new LocalData.StoredMember(
                    pending.applyTo(identity.get()),
                    pending.of(identity.get().memberId()).isPresent(),
                    DirectoryChecksums.isUnused(dataDir),
                    ForcedStartMark.isSet(dataDir),
                    Residence.isOutdated(DataDir.inspectResidence(dataDir)));
            return new LocalData(
                    Optional.of(member), removed, superseded, Set.of(), Optional.empty(), false, List.of(), 0);
        }
        return new LocalData(
                Optional.empty(),
                removed,
                superseded,
                new RegistrationFile(dataDir).ids(),
                agreement(),
                ClusterFile.isProxy(dataDir),
                proxiedUrls(),
                ClusterFile.clusterId(dataDir));
    }

    /// Fails if a mark or an interrupted restore keeps the member from starting.
    ///
    /// @return whether its data is to be set aside unread
    boolean checkMarks() throws StartFailure {
        try {
            StoppedDir.checkRestoreEnded(config.dataDir(), config.data().walDir());
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new StartFailure("cannot read " + Reason.of(config.dataDir(), e), e);
        }
        Optional<StartStep> step = StartSequence.beforeReading(
                StartSettings.of(config), RemovalMark.isSet(config.dataDir()), SupersededMark.isSet(config.dataDir()));
        if (step.orElse(null) instanceof StartStep.Refuse refusal) {
            throw refusal.failure();
        }
        return step.isPresent();
    }

    History history() {
        return DataDir.inspectHistory(config.dataDir()).orElse(History.INHERITED);
    }

    boolean hasFormerMember() throws StartFailure {
        try {
            return StoppedDir.newestBackup(config.dataDir()).isPresent();
        } catch (IOException e) {
            throw new StartFailure("cannot read " + Reason.of(config.dataDir(), e), e);
        }
    }

    /// Whether an automatic restore has made the member, which has not run yet.
    boolean holdsSuccessor() {
        return DirectoryChecksums.isUnused(config.dataDir()) && history().hasId();
    }

    /// Deletes what an interrupted restore has left, whose log would keep a new member from starting.
    void discardStaging() throws StartFailure {
        try {
            new StagingDir(config.data()).discard();
        } catch (IOException e) {
            throw new StartFailure("cannot delete an unfinished restore: " + Reason.of(e), e);
        }
    }

    /// Why a new member could not start here.
    Optional<String> objection() {
        Path wal = config.data().walDir();
        try {
            DataDir.check(config.dataDir(), wal);
            Path log = wal == null ? MemberDir.in(config.dataDir()).resolve("wal") : wal;
            return DataDir.holdsLog(log) || DataDir.holdsLog(log.resolve("muster"))
                    ? Optional.of("cannot join: " + log + " holds a log, but " + config.dataDir()
                            + " has no member; mount its disk, or move the log away")
                    : lackOfSpace(config.dataDir()).or(() -> lackOfSpace(log));
        } catch (UnusableDataDir e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    // A spare that would refuse writes as a member must not pass for a replacement.
    private Optional<String> lackOfSpace(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        // The first two WAL segments.
        long wanted = Math.max(
                3L * SegmentSizes.DEFAULT.first(),
                config.promotesProxy() ? config.data().minFreeBytes() : 0);
        File disk = existing.toFile();
        return disk.getTotalSpace() > 0 && disk.getUsableSpace() < wanted
                ? Optional.of("cannot join: the disk of " + directory + " has less than " + wanted
                        + " bytes free; free some space")
                : Optional.empty();
    }

    /// Moves the data of a removed member to `removed`, in place of an earlier one's, which would fill the
    /// volume.
    void setAside() throws StartFailure {
        try {
            for (Path retired :
                    StoppedDir.retire(config.dataDir(), config.data().walDir(), Instant.now())) {
                Path kept = retired.resolveSibling("removed");
                Directories.delete(kept);
                Files.move(retired, kept);
                LoggerFactory.getLogger(ClusterStart.class)
                        .warn(
                                "this {}'s member was removed from the cluster; its data is now in {}",
                                config.pod().isPresent() ? "pod" : "server",
                                kept);
            }
        } catch (IOException | UnusableDataDir e) {
            throw new StartFailure("cannot set the removed member's data aside: " + Reason.of(e), e);
        }
    }

    /// Moves the data of a member that can no longer count to a backup directory, and deletes nothing.
    void keepAside() throws StartFailure {
        try {
            LoggerFactory.getLogger(ClusterStart.class)
                    .warn(
                            "this server joins anew; its former member's data is now in {}, until you delete it",
                            StoppedDir.retire(config.dataDir(), config.data().walDir(), Instant.now()));
        } catch (IOException | UnusableDataDir e) {
            throw new StartFailure("cannot set the former member's data aside: " + Reason.of(e), e);
        }
    }

    private Optional<AgreementState> agreement() throws StartFailure {
        var file = new AgreementFile(config.dataDir());
        Optional<String> text = config.tls().secret().isPresent() ? file.read() : Optional.empty();
        try {
            return text.isPresent() ? Optional.of(AgreementState.parse(text.get())) : Optional.empty();
        } catch (IOException e) {
            throw new StartFailure("cannot read " + Reason.of(file.path(), e) + "; " + file.reset(), e);
        }
    }

    private List<String> proxiedUrls() {
        try {
            return ClusterFile.peek(config.dataDir());
        } catch (IOException _) {
            // A proxy that needs the file reports this when it starts.
            return List.of();
        }
    }
}
