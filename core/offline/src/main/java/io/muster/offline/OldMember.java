package io.muster.offline;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.offline.etcd.FollowedMember;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member of the original etcd 2 or 3, whose directory is followed until it stops.
public final class OldMember {
    private final FollowedMember followed;

    private OldMember(FollowedMember followed) {
        this.followed = followed;
    }

    /// Reads all that the member has written so far.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @throws UnusableDataDir when there is no such member, with a line for the user
    public static OldMember follow(Path dataDir, @Nullable Path walDir) throws IOException {
        return new OldMember(FollowedMember.begin(dataDir, walDir));
    }

    /// Reads what the member has written since. Returns false when it has stopped, and all was read.
    public boolean readOn() throws IOException {
        return followed.readOn();
    }

    public long memberId() {
        return followed.memberId();
    }

    public long clusterId() {
        return followed.clusterId();
    }

    /// The present state of the copy.
    public StoreImage image() throws IOException {
        return followed.image();
    }

    /// What the member's v3 store holds, such as `88 KiB of v3 data`; empty when there is nothing.
    public String v3() throws IOException {
        return followed.origin().v3();
    }

    /// Why Muster will serve the v2 API only with `--enable-v2=true`.
    public Optional<String> closedBecause() throws IOException {
        return followed.origin().closedBecause();
    }

    /// Begins to remember every state of the keys, for [#recall].
    public void remember() {
        followed.remember();
    }

    /// The keys as of these indices, as far as they were remembered.
    public Map<Long, Tree.Directory> recall(Set<Long> indices) throws IOException {
        return followed.recall(indices);
    }

    /// Writes our files beside those of the stopped member. Returns false, with nothing written, when it runs again.
    ///
    /// @throws UnusableDataDir when its state cannot be taken over; nothing is then written
    public boolean takeOver(Consumer<String> progress) throws IOException {
        return followed.takeOver(progress);
    }
}
