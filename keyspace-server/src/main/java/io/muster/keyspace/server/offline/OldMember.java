package io.muster.keyspace.server.offline;

import io.muster.keyspace.server.etcd.EtcdOrigin;
import io.muster.keyspace.server.etcd.FollowedMember;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running member of the original etcd 2 or 3, whose directory is followed until it stops.
public final class OldMember {
    private final Path dataDir;
    private final FollowedMember followed;

    private OldMember(Path dataDir, FollowedMember followed) {
        this.dataDir = dataDir;
        this.followed = followed;
    }

    /// Reads all that the member has written so far.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @throws UnusableDataDir when there is no such member, with a line for the user
    public static OldMember follow(Path dataDir, @Nullable Path walDir) throws IOException {
        return new OldMember(dataDir, FollowedMember.begin(dataDir, walDir));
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

    /// Warnings about the member's v3 data, which the copy lacks.
    public List<String> warnings() throws IOException {
        EtcdOrigin origin = followed.origin();
        return Stream.concat(
                        origin.v3Warning(dataDir).stream(),
                        origin
                                .closedBecause()
                                .map(reason -> "a start needs --enable-v2=true, because " + reason)
                                .stream())
                .toList();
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
    public boolean takeOver() throws IOException {
        return followed.takeOver();
    }
}
