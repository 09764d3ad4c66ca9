package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.kv.KeyChange;
import io.muster.mvcc.kv.KeyVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a page shows of a v3 key: its value, its lease, and one page of its history.
///
/// @param held null when there is no such key
/// @param ttl the time left of its lease; empty if it has none
/// @param form null when the visitor may not write, or the value is too large
/// @param kept why it was not deleted; empty when nobody asked for that
/// @param older the address of the next page of the history; null on the last one
/// @param newest the address of the first page of the history; null on that page
/// @param compacted the revision before which history is compacted; empty if none is
record V3KeyPart(
        String name,
        List<KeyLink> way,
        boolean mayWrite,
        @Nullable V3Held held,
        String ttl,
        @Nullable V3Form form,
        String kept,
        List<V3Change> changes,
        @Nullable String older,
        @Nullable String newest,
        String compacted) {
    private static final int CHANGES_MAX = 20;

    // Larger differences are on the page of their revision.
    private static final int COMPARED_BYTES_MAX = 16 << 10;
    private static final int COMPARED_LINES_MAX = 40;

    private record Stored(@Nullable KeyVersion version, List<KeyChange> changes, boolean mayWrite, long compacted) {}

    /// @param refused null unless the fields are those of a rejected form, which the page repeats
    static Result<V3View> read(V3Visit visit, PageFields fields, FormAnswer.@Nullable Refused refused) {
        return V3Links.key(fields).flatMap(key -> V3Links.revision(fields, "before")
                .flatMap(before -> stored(visit, key, before == 0 ? Long.MAX_VALUE : before - 1))
                .flatMap(stored -> ttl(visit, stored.version()).flatMap(ttl -> {
                    V3KeyPart part = of(key, stored, ttl, fields, refused);
                    if (refused != null && (!stored.mayWrite() || !V3Form.holds(fields.asWritten("value")))) {
                        return V3Links.invalid("The form cannot be shown again.");
                    }
                    int found = part.held == null && part.changes.isEmpty() ? 404 : 200;
                    return Result.of(new V3View(refused == null ? found : refused.status(), "v3-key", part.name, part));
                })));
    }

    private static Result<Stored> stored(V3Visit visit, ByteString key, long upTo) {
        return visit.inspect(store -> store.get(key, V3Value.BYTES_MAX)
                .flatMap(version -> store.changes(key, upTo, CHANGES_MAX + 1, COMPARED_BYTES_MAX)
                        .map(changes -> new Stored(
                                version.orElse(null), changes, store.mayWrite(key), store.compactRevision()))));
    }

    private static Result<String> ttl(V3Visit visit, @Nullable KeyVersion version) {
        if (version == null || version.lease() == 0) {
            return Result.of("");
        }
        var request = LeaseTimeToLiveRequest.newBuilder().setID(version.lease()).build();
        return visit.call("etcdserverpb.Lease/LeaseTimeToLive", request, LeaseTimeToLiveResponse.class)
                .map(lease -> lease.getGrantedTTL() == 0
                        ? "The lease does not exist"
                        : Math.max(0, lease.getTTL()) + " s of " + lease.getGrantedTTL() + " s");
    }

    private static V3KeyPart of(
            ByteString key, Stored stored, String ttl, PageFields fields, FormAnswer.@Nullable Refused refused) {
        KeyVersion version = stored.version();
        V3Form form = version == null ? V3Form.in(key) : V3Form.of(key, version);
        String kept = "";
        if (refused != null && V3FormWrites.isDeletion(fields)) {
            kept = refused.equals(V3FormWrites.CONFLICT) ? conflict(fields, version) : refused.reason();
        } else if (V3FormWrites.CONFLICT.equals(refused)) {
            form = V3Form.again(key, version == null ? 0 : version.mod(), fields, conflict(fields, version));
        } else if (refused != null) {
            // Only a reported conflict may advance the revision.
            form = V3Form.again(key, Math.max(0, fields.index("revision")), fields, refused.reason());
        }
        List<KeyChange> changes = stored.changes();
        return new V3KeyPart(
                Escapes.of(key),
                V3Links.wayTo(key, V3ConsoleRoutes.PREFIX),
                stored.mayWrite(),
                version == null ? null : V3Held.of(version),
                ttl,
                stored.mayWrite() ? form : null,
                kept,
                changes.stream()
                        .limit(CHANGES_MAX)
                        .map(change -> V3Change.of(key, change, COMPARED_LINES_MAX))
                        .toList(),
                changes.size() > CHANGES_MAX
                        ? V3Links.toKey(key) + "&before="
                                + changes.get(CHANGES_MAX - 1).revision()
                        : null,
                fields.index("before") == 0 ? null : V3Links.toKey(key),
                stored.compacted() > 0 ? Long.toString(stored.compacted()) : "");
    }

    private static String conflict(PageFields sent, @Nullable KeyVersion current) {
        boolean deletion = V3FormWrites.isDeletion(sent);
        if (current == null) {
            return "This key no longer exists." + (deletion ? "" : " Save again to recreate it, without a lease.");
        }
        return (sent.index("revision") == 0 ? "This key already exists." : "Another client modified this key.")
                + " Its current value is shown above. "
                + (deletion ? "Delete again to confirm." : "Save again to overwrite it.");
    }
}
