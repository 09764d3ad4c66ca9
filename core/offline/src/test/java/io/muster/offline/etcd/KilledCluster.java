package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The directories `m1` to `m3` of an etcd 3.4 cluster with the history of [OldData#WITH_V3], whose members were killed
/// at different entries. At the end, root disables auth and puts `/last`, and `/leased` with a lease of two seconds.
public final class KilledCluster {
    private static final int FOUNDED = 4;

    private KilledCluster() {}

    /// `m1` knows that all is committed. `m2` has all entries, an older store and an even older commit index. `m3` has
    /// no v3 data.
    public static void layDown(Path root, List<String> peerUrls) throws IOException {
        OldData.unpack(OldData.WITH_V3, root);
        List<EtcdEntry> history = new ArrayList<>();
        V3Survey.forEachAfter(EtcdDirectory.list(root.resolve("m"), null), FOUNDED, history::add);
        long last = history.getLast().index() + 4;
        save(root, "m1", log(1, peerUrls, history).state(1, 0, last), "m/member/snap/db");
        save(root, "m2", log(2, peerUrls, history).state(1, 0, FOUNDED), "middle.db");
        save(root, "m3", founded(3, peerUrls).state(1, 0, FOUNDED), "empty.db");
    }

    private static LogWriter founded(long member, List<String> peerUrls) {
        LogWriter log = new LogWriter(true).begin(member, 9);
        for (int id = 1; id <= 3; id++) {
            log.members(MemberEntry.ADD, id, SystemJson.addresses(List.of(peerUrls.get(id - 1))));
        }
        return log.set("/0/version", "3.4.0");
    }

    private static LogWriter log(long member, List<String> peerUrls, List<EtcdEntry> history) throws IOException {
        LogWriter log = founded(member, peerUrls);
        for (EtcdEntry entry : history) {
            log.entry(
                    1,
                    EtcdEntry.REQUEST,
                    LoggedV3Write.of(entry).isPresent() ? entry.data().toByteArray() : new byte[0]);
        }
        return log.v3("root", LoggedV3Write.Kind.AUTH_DISABLE.field, new byte[0])
                .v3(
                        "",
                        LoggedV3Write.Kind.LEASE_GRANT.field,
                        LeaseGrantRequest.newBuilder()
                                .setID(1)
                                .setTTL(2)
                                .build()
                                .toByteArray())
                .v3("", LoggedV3Write.Kind.PUT.field, put("/leased", 1))
                .v3("", LoggedV3Write.Kind.PUT.field, put("/last", 0));
    }

    static byte[] put(String key, long lease) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setLease(lease)
                .build()
                .toByteArray();
    }

    private static void save(Path root, String name, LogWriter log, String db) throws IOException {
        Path member = root.resolve(name).resolve("member");
        log.save(member.resolve("wal/0000000000000000-0000000000000000.wal"));
        Files.copy(
                root.resolve(db), Files.createDirectory(member.resolve("snap")).resolve("db"));
    }
}
