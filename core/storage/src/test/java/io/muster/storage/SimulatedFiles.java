package io.muster.storage;

import io.muster.keyspace.membership.MemberInfo;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The files of a member beside its log, in a simulated world. Each change is there at once, and stays there.
public final class SimulatedFiles implements MemberFiles {
    private PendingAddresses addresses = PendingAddresses.NONE;
    private final Path directory;
    private @Nullable MemberIdentity identity;
    private @Nullable String condemned;
    private @Nullable History history;
    private @Nullable DamageMark mark;
    private Runnable settingAside = () -> {};
    private Precedence precedence = Precedence.NONE;
    private PeerVersions peerVersions = PeerVersions.NONE;
    private final Map<BackupFile, String> backupFiles = new EnumMap<>(BackupFile.class);
    private String location = "original";
    private @Nullable String residence;
    private boolean wasFenced;
    private boolean lacking;
    private @Nullable LogPosition formerEnd;
    private boolean hasOld;
    private LogEnd logEnd = LogEnd.UNKNOWN;

    public SimulatedFiles(Path directory) {
        this.directory = directory;
    }

    /// A copy of them.
    ///
    /// @param blockwise whether it keeps the inodes and paths, as the image of a whole disk does
    public SimulatedFiles copy(boolean blockwise) {
        SimulatedFiles copy = new SimulatedFiles(directory);
        copy.location = blockwise ? location : "copy of " + location;
        copy.residence = residence;
        copy.addresses = addresses;
        copy.identity = identity;
        copy.condemned = condemned;
        copy.history = history;
        copy.mark = mark;
        copy.precedence = precedence;
        copy.peerVersions = peerVersions;
        copy.backupFiles.putAll(backupFiles);
        copy.lacking = lacking;
        copy.formerEnd = formerEnd;
        copy.hasOld = hasOld;
        copy.logEnd = logEnd;
        return copy;
    }

    /// Opens them for the member that `wanted` names.
    public MemberFiles open(MemberIdentity wanted) {
        if (condemned != null) {
            throw new UnusableDataDir("cannot be trusted: " + condemned);
        }
        if (identity == null) {
            identity = wanted;
        }
        return this;
    }

    @Override
    public MemberIdentity identity() {
        if (identity == null) {
            throw new IllegalStateException("not opened");
        }
        return identity;
    }

    @Override
    public Path wal() {
        return directory.resolve("wal");
    }

    @Override
    public Path snap() {
        return directory.resolve("snap");
    }

    @Override
    public void remember(List<MemberInfo> members) {
        identity = identity().among(members);
    }

    @Override
    public void requireVersion(int clusterVersion) {
        identity = identity().raisedTo(clusterVersion);
    }

    @Override
    public UnusableDataDir condemn(String reason) {
        condemned = reason;
        return new UnusableDataDir("cannot be trusted: " + reason);
    }

    @Override
    public Optional<History> history() {
        return Optional.ofNullable(history);
    }

    @Override
    public void saveHistory(History saved) {
        history = saved;
    }

    /// Sets what happens when the member's data is set aside.
    public void whenSetAside(Runnable task) {
        settingAside = task;
    }

    /// Whether damage is recorded.
    public boolean isMarked() {
        return mark != null;
    }

    @Override
    public DamageFiles damage() {
        return new DamageFiles() {
            @Override
            public Optional<DamageMark> mark() {
                return Optional.ofNullable(mark);
            }

            @Override
            public void save(DamageMark saved) {
                mark = saved;
            }

            @Override
            public void clearMark() {
                mark = null;
            }

            @Override
            public boolean hasOld() {
                return hasOld;
            }

            @Override
            public void deleteOld() {
                hasOld = false;
            }

            @Override
            public void setAside() {
                logEnd = LogEnd.UNKNOWN;
                hasOld = true;
                settingAside.run();
            }
        };
    }

    @Override
    public ResidenceFile residence() {
        return new ResidenceFile() {
            @Override
            public String location() {
                return location;
            }

            @Override
            public Optional<String> read() {
                return Optional.ofNullable(residence);
            }

            @Override
            public void save(String text) {
                residence = text;
            }
        };
    }

    @Override
    public boolean isLacking() {
        return lacking;
    }

    @Override
    public void setLacking(boolean lacks) {
        lacking = lacks;
        formerEnd = null;
    }

    @Override
    public void setLacking(LogPosition end) {
        lacking = true;
        formerEnd = end;
    }

    @Override
    public Optional<LogPosition> formerEnd() {
        return Optional.ofNullable(formerEnd);
    }

    @Override
    public Precedence precedence() {
        return precedence;
    }

    @Override
    public void savePrecedence(Precedence saved) {
        precedence = saved;
        wasFenced |= saved.fence() != null;
    }

    @Override
    public Optional<String> read(BackupFile file) {
        return Optional.ofNullable(backupFiles.get(file));
    }

    @Override
    public void save(BackupFile file, String text) {
        backupFiles.put(file, text);
    }

    @Override
    public void delete(BackupFile file) {
        backupFiles.remove(file);
    }

    /// Whether they have ever had a fence.
    public boolean wasFenced() {
        return wasFenced;
    }

    @Override
    public PeerVersions peerVersions() {
        return peerVersions;
    }

    @Override
    public void savePeerVersions(PeerVersions saved) {
        peerVersions = saved;
    }

    @Override
    public void force() {}

    // The simulated log has one location, so there is none to save.
    @Override
    public void logOpened() {}

    @Override
    public boolean hadLog() {
        return false;
    }

    @Override
    public LogEnd logEnd() {
        return logEnd;
    }

    @Override
    public void saveLogEnd(LogEnd end) {
        logEnd = end;
    }

    @Override
    public void close() {}

    @Override
    public PendingAddresses addresses() {
        return addresses;
    }

    @Override
    public void saveAddresses(PendingAddresses pending) {
        addresses = pending;
    }
}
