package io.muster.member.bolt;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.keyspace.wire.SnapshotCodec;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.mvcc.Applied;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.offline.BoltSnapshot;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/// Seeded commands on a few keys, leases, users and roles.
record RandomStore(Random random) {
    MvccStore filled(int commands) {
        MvccStore store = new MvccStore(new MemoryBackend());
        for (int i = 0; i < commands; i++) {
            var _ = apply(store, command(store));
            if (random.nextInt(40) == 0) {
                var _ = store.purge();
            }
        }
        return store;
    }

    static Applied apply(MvccStore store, V3Command.Builder command) {
        command.getIdentityBuilder().setRoot(true);
        return store.apply(store.appliedIndex() + 1, Instant.EPOCH, List.of(command.build()));
    }

    /// The store as a snapshot with its checksum.
    static byte[] export(MvccStore store) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (MvccView view = store.view()) {
            SnapshotFile.State v2 = to -> SnapshotCodec.encode(BoltSnapshot.emptyV2(), to);
            new BoltExport(to -> SnapshotFile.write(v2, to), view).write(file::write);
        }
        return file.toByteArray();
    }

    V3Command.Builder command(MvccStore store) {
        V3Command.Builder command = V3Command.newBuilder();
        return switch (random.nextInt(30)) {
            case 0 ->
                command.setCompact(CompactionRequest.newBuilder()
                        .setRevision(Math.max(1, store.state().revision() - 10L * random.nextInt(3))));
            case 1, 2 ->
                command.setLease(LeaseCommand.newBuilder()
                        .setGrant(LeaseGrantRequest.newBuilder().setID(lease()).setTTL(random.nextInt(5, 500))));
            case 3 ->
                command.setLease(LeaseCommand.newBuilder()
                        .setRevoke(LeaseRevokeRequest.newBuilder().setID(lease())));
            case 4, 5 -> command.setAuth(auth());
            case 6, 7, 8 -> command.setDeleteRange(delete());
            case 9, 10, 11, 12 ->
                // A key may change twice in this revision.
                command.setTxn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put()))
                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete()))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put())));
            default -> command.setPut(put());
        };
    }

    private PutRequest.Builder put() {
        byte[] value = new byte
                [List.of(0, 1, 127, 128, 900, random.nextInt(8) == 0 ? 20_000 : 30)
                        .get(random.nextInt(6))];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(ByteString.copyFrom(value))
                .setLease(random.nextInt(4) == 0 ? lease() : 0);
    }

    private DeleteRangeRequest.Builder delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(random.nextInt(6) == 0 ? key() : ByteString.EMPTY);
    }

    private AuthCommand.Builder auth() {
        AuthCommand.Builder auth = AuthCommand.newBuilder();
        return switch (random.nextInt(4)) {
            case 0 ->
                auth.setUserAdd(AuthUserAddRequest.newBuilder().setName(name()).setHashedPassword("aGFzaA=="));
            case 1 -> auth.setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name()));
            case 2 ->
                auth.setUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(name()).setRole(name()));
            default ->
                auth.setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(name())
                        .setPerm(Permission.newBuilder().setKey(key())));
        };
    }

    // The last two have another order in UTF-16 than in UTF-8.
    private String name() {
        return List.of("root", "ａ", "😀").get(random.nextInt(3));
    }

    private ByteString key() {
        return ByteString.copyFrom(new byte[] {(byte) (51 * random.nextInt(6)), (byte) random.nextInt(4)});
    }

    private long lease() {
        return List.of(1L, 300L, Long.MAX_VALUE, -7L).get(random.nextInt(4));
    }
}
