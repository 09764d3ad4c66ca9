package io.muster.keyspace.wire;

import static io.muster.keyspace.store.TreeDigest.combine;

import io.muster.common.bytes.ByteWriter;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.TreeDigest;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The digest of a store: its tree, index, members, users, roles, cluster version and history ID. It is equal on all
/// members that have applied the same log. It omits the watch history, whose length is each member's own setting.
///
/// It takes constant time unless members, users or roles have changed. For the thread that applies entries.
public final class StoreDigest {
    /// Identifies the algorithm between members. Only digests of one format are compared. The values below 64 denote
    /// the snapshot checksums of releases before cluster version 2.
    public static final byte FORMAT = 64;

    private final Store store;
    private @Nullable ClusterMembers members;
    private @Nullable Access access;
    private long checksum;

    public StoreDigest(Store store) {
        this.store = store;
    }

    @SuppressWarnings("ReferenceEquality") // both are immutable, and equals would read all of them
    public long compute() {
        if (members != store.members() || access != store.access()) {
            members = store.members();
            access = store.access();
            checksum = checksum(members, access);
        }
        long digest = combine(combine(TreeDigest.of(store.root()), store.index()), checksum);
        return combine(
                combine(digest, store.cluster().version()), store.cluster().historyId());
    }

    private static long checksum(ClusterMembers members, Access access) {
        var crc = new CRC32C();
        var out = new ByteWriter(1024, crc::update);
        out.list(List.copyOf(members.present().values()), MemberCodec::write);
        out.list(List.copyOf(members.removed()), ByteWriter::number);
        AccessCodec.write(out, access);
        members.learners().forEach(out::number);
        out.drainTo(crc::update);
        return crc.getValue();
    }
}
