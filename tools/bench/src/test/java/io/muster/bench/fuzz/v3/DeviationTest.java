package io.muster.bench.fuzz.v3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviationTest {
    private static final Permission RANGE = permission("b", Permission.Type.READ);
    private static final Permission READ = permission("", Permission.Type.READ);
    private static final Permission WRITE = permission("", Permission.Type.WRITE);

    @Test
    void rangeThatEtcdListsTwiceIsExplained() {
        assertTrue(explains(role(RANGE, READ), role(RANGE, WRITE, READ)));
    }

    @Test
    void otherDifferencesOfRolesAreNotExplained() {
        assertFalse(explains(role(READ), role(RANGE, WRITE, READ)));
        assertFalse(explains(role(RANGE, WRITE), role(RANGE, READ, READ)));
        assertFalse(explains(role(RANGE, READ, READ), role(RANGE, READ)));
        assertFalse(explains(role(READ, RANGE), role(RANGE, READ)));
    }

    @Test
    void onlyAHashAtTheCompactionRevisionMayBeMissing() {
        var missing =
                new V3Channel.Reply.Status("OUT_OF_RANGE", "etcdserver: mvcc: required revision has been compacted");
        assertTrue(Deviation.NO_HASH_AT_COMPACTION.explains(hashAt(5), hash(5), missing, 5));
        assertFalse(Deviation.NO_HASH_AT_COMPACTION.explains(hashAt(4), hash(5), missing, 5));
        assertTrue(Deviation.REMEMBERED_HASH.explains(hashAt(5), hash(5), hash(3), 5));
        assertTrue(Deviation.REMEMBERED_HASH.explains(hashAt(3), missing, hash(-1), 5));
        assertFalse(Deviation.REMEMBERED_HASH.explains(hashAt(5), missing, hash(3), 5));
        assertFalse(Deviation.REMEMBERED_HASH.explains(hashAt(5), hash(5), hash(5), 5));
        assertFalse(Deviation.REMEMBERED_HASH.explains(hashAt(6), hash(5), hash(3), 5));
    }

    @Test
    void wrongVerdictOnPermissionsIsNeverExplained() {
        var denied = new V3Channel.Reply.Status("INVALID_ARGUMENT", "etcdserver: user name is empty");
        var served = new V3Channel.Reply.Response(TxnResponse.getDefaultInstance());
        var txn = new UserRequest(
                UserRequest.ANONYMOUS,
                TxnRequest.newBuilder().addCompare(Compare.getDefaultInstance()).build());
        for (Deviation deviation : Deviation.values()) {
            assertFalse(deviation.explains(txn, served, denied, 0), deviation.name());
            assertFalse(deviation.explains(txn, denied, served, 0), deviation.name());
        }
    }

    private static UserRequest hashAt(long revision) {
        return new UserRequest(
                UserRequest.ROOT,
                HashKVRequest.newBuilder().setRevision(revision).build());
    }

    private static V3Channel.Reply hash(long compacted) {
        return new V3Channel.Reply.Response(
                HashKVResponse.newBuilder().setCompactRevision(compacted).build());
    }

    private static boolean explains(V3Channel.Reply muster, V3Channel.Reply etcd) {
        return Deviation.REPEATED_PERMISSION.explains(
                new UserRequest(UserRequest.ROOT, AuthRoleGetRequest.getDefaultInstance()), muster, etcd, 0);
    }

    private static V3Channel.Reply role(Permission... permissions) {
        return new V3Channel.Reply.Response(AuthRoleGetResponse.newBuilder()
                .addAllPerm(List.of(permissions))
                .build());
    }

    private static Permission permission(String rangeEnd, Permission.Type type) {
        return Permission.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
                .setPermType(type)
                .build();
    }
}
