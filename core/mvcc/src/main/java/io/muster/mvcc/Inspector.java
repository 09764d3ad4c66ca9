package io.muster.mvcc;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.PutRequest;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.kv.KeyChange;
import io.muster.mvcc.kv.KeyListing;
import io.muster.mvcc.kv.KeyVersion;
import io.muster.mvcc.kv.Keys;
import io.muster.mvcc.kv.SpaceScan;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// Reads for people, which the API cannot do with bounded work. Each needs the permission of a range request for the
/// same keys. It is valid while its view is open.
public final class Inspector {
    private final Keys keys;
    private final AuthState auth;
    private final Identity identity;

    Inspector(Keys keys, AuthState auth, Identity identity) {
        this.keys = keys;
        this.auth = auth;
        this.identity = identity;
    }

    public long revision() {
        return keys.totals().revision();
    }

    /// Not positive before the first compaction.
    public long compactRevision() {
        return keys.totals().compactRevision();
    }

    /// See [KeyListing#read].
    public Result<KeyListing> list(KeyRange range, int prefixBytes) {
        return ifReadable(range, () -> KeyListing.read(keys, range, prefixBytes));
    }

    /// Empty if the key does not exist.
    public Result<Optional<KeyVersion>> get(ByteString key, int maxValueBytes) {
        return ifReadable(KeyRange.single(key), () -> Optional.ofNullable(KeyVersion.newest(keys, key, maxValueBytes)));
    }

    /// See [KeyChange#read].
    public Result<List<KeyChange>> changes(ByteString key, long upTo, int limit, int maxValueBytes) {
        return ifReadable(KeyRange.single(key), () -> KeyChange.read(keys, key, upTo, limit, maxValueBytes));
    }

    /// Makes one step of a scan, and returns whether it is done.
    public Result<Boolean> advance(SpaceScan scan) {
        return ifReadable(scan.range(), () -> {
            scan.step(keys);
            return scan.isDone();
        });
    }

    public boolean mayWrite(ByteString key) {
        V3Command put = V3Command.newBuilder()
                .setIdentity(identity)
                .setPut(PutRequest.newBuilder().setKey(key))
                .build();
        return auth.check(put, keys.tables()) == null;
    }

    /// The first ranges that the user's own roles permit reading.
    public List<KeyRange> readable(int limit) {
        StoredUser user = auth.user(identity.getUser());
        return user == null
                ? List.of()
                : user.getRolesList().stream()
                        .map(name -> Objects.requireNonNullElse(auth.role(name), StoredRole.getDefaultInstance()))
                        .flatMap(role -> role.getPermissionsList().stream())
                        .filter(granted -> granted.getPermType() != Permission.Type.WRITE)
                        .map(granted -> KeyRange.of(granted.getKey(), granted.getRangeEnd()))
                        .filter(range -> !range.isEmpty() && !range.start().isEmpty())
                        .distinct()
                        .limit(limit)
                        .toList();
    }

    private <T> Result<T> ifReadable(KeyRange range, Supplier<T> read) {
        V3Error denied = auth.checkRead(identity, range);
        return denied == null ? Result.of(read.get()) : denied.result();
    }
}
