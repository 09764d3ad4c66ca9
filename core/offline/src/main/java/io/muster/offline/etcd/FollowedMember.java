package io.muster.offline.etcd;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member of the original etcd 2 or 3, as its files tell. They are only read, and a copy of the keys
/// follows them. When the member has stopped, the copy becomes our files, so the next start need not read the old
/// ones.
public final class FollowedMember {
    private static final int TRIES = 5;

    private final DataSettings data;
    private EtcdState state;
    private @Nullable Replay remembered;

    private FollowedMember(DataSettings data, EtcdState state) {
        this.data = data;
        this.state = state;
    }

    /// Reads all that the member has written so far.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @throws UnusableDataDir when there is no such member, with a line for the user
    /// @throws IOException naming a file that is damaged or cannot be read
    public static FollowedMember begin(Path dataDir, @Nullable Path walDir) throws IOException {
        DataSettings data = new DataSettings(dataDir, walDir, Retention.DEFAULT, 0);
        if (TakenOverDir.origin(dataDir).isPresent()) {
            throw new UnusableDataDir(dataDir + " was taken over already; start this version's etcd on it, or move "
                    + dataDir.resolve("muster") + " away to follow the old one again");
        }
        if (DataDir.isOurs(dataDir)) {
            throw new UnusableDataDir(dataDir + " belongs to this version's etcd, so there is nothing to take over");
        }
        if (V04Takeover.isDue(dataDir)) {
            throw new UnusableDataDir(dataDir + " was written by etcd 0.4, which cannot be followed; stop that one, and"
                    + " start this version's etcd on the directory");
        }
        EtcdDirectory directory = EtcdDirectory.find(dataDir, walDir, false)
                .orElseThrow(() -> new UnusableDataDir(dataDir + " has no data of etcd 2 or 3"));
        directory.checkLogIsIn(walDir);
        checkUser(directory);
        if (!directory.isInUse()) {
            throw new UnusableDataDir("no etcd runs on " + dataDir + ", so there is nothing to follow; start this"
                    + " version's etcd, which takes the directory over");
        }
        return new FollowedMember(data, read(data, true));
    }

    /// Reads what the member has written since the last time.
    ///
    /// @return whether the member still runs; if not, everything was read
    public boolean readOn() throws IOException {
        // Asked first, because a member may write until it stops.
        boolean isRunning = isRunning();
        try {
            state.readOn(directory(data), Instant.now(), isRunning);
        } catch (IOException e) {
            // It may have deleted the file after a long pause of ours, or received a snapshot from its leader.
            restart(isRunning);
        }
        return isRunning;
    }

    public long memberId() {
        return state.log().memberId();
    }

    public long clusterId() {
        return state.log().clusterId();
    }

    /// The present state of the copy.
    public StoreImage image() throws IOException {
        return state.ahead().image();
    }

    /// The member's version and v3 data at present.
    public EtcdOrigin origin() throws IOException {
        return TakenOverDir.source(data.dataDir()).isPresent()
                ? EtcdOrigin.of(data).orElseThrow()
                : EtcdOrigin.of(state, V3Survey.of(directory(data), state.lastV3Request()));
    }

    /// Begins to remember every state of the keys, for [#recall].
    public void remember() {
        remembered = state.replay().fork();
        state.log().remember();
    }

    /// The keys as of these indices, without those that the copy has not reached, or had passed at [#remember].
    public Map<Long, Tree.Directory> recall(Set<Long> indices) throws IOException {
        Map<Long, Tree.Directory> trees = new HashMap<>();
        Replay replay = remembered;
        remembered = null;
        if (replay == null) {
            return trees;
        }
        if (indices.contains(replay.index())) {
            trees.put(replay.index(), replay.root());
        }
        for (EtcdEntry entry : state.log().recall()) {
            replay.apply(entry);
            if (indices.contains(replay.index())) {
                trees.put(replay.index(), replay.root());
            }
        }
        return trees;
    }

    /// Writes our files beside those of the stopped member, like a start on its directory.
    ///
    /// @param progress gets a line every few seconds while v3 data is imported
    /// @return false when the member has been started again; nothing is then written, and it can be followed on
    /// @throws UnusableDataDir when its state cannot be taken over; nothing is then written
    public boolean takeOver(Consumer<String> progress) throws IOException {
        try {
            new Takeover(data.dataDir(), directory(data), state, true, progress).writeWhole(data);
            return true;
        } catch (UnusableDataDir e) {
            if (!isRunning()) {
                throw e;
            }
            restart(true);
            return false;
        }
    }

    private boolean isRunning() throws IOException {
        return directory(data).isInUse();
    }

    private void restart(boolean isRunning) throws IOException {
        remembered = null;
        state = read(data, isRunning);
    }

    private static EtcdState read(DataSettings data, boolean isRunning) throws IOException {
        for (int left = TRIES; ; left--) {
            try {
                return EtcdState.read(directory(data), Instant.now(), isRunning);
            } catch (IOException e) {
                // a running member deletes old files
                if (left == 1 || !isRunning) {
                    throw e;
                }
            }
        }
    }

    private static EtcdDirectory directory(DataSettings data) throws IOException {
        return EtcdDirectory.find(data.dataDir(), data.walDir(), false)
                .orElseThrow(() -> new UnusableDataDir("the files of etcd in " + data.dataDir() + " are gone"));
    }

    // Our files belong to whoever writes them, and the server has to open them.
    private static void checkUser(EtcdDirectory directory) throws IOException {
        String owner = Files.getOwner(directory.logs().getLast()).getName();
        String user = System.getProperty("user.name", "?");
        if (!user.equals("?") && !user.equals(owner)) {
            throw new UnusableDataDir("the etcd to follow runs as " + owner
                    + "; run this command as that user, too, for" + " example with sudo -u " + owner);
        }
    }
}
