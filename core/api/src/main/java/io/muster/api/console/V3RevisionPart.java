package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.KeyChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A v3 key as it was at a revision, with the difference that its last change made.
///
/// @param key the link to the key's page
/// @param held null if the change was a deletion
record V3RevisionPart(
        KeyLink key,
        List<KeyLink> way,
        V3Change change,
        @Nullable V3Held held) {
    private static final int COMPARED_LINES_MAX = 1_000;

    static Result<V3View> read(V3Visit visit, PageFields query) {
        return V3Links.key(query).flatMap(key -> V3Links.revision(query, "revision")
                .flatMap(revision -> visit.inspect(store -> change(store, key, revision)))
                .map(change -> of(key, change)));
    }

    private static Result<KeyChange> change(Inspector store, ByteString key, long requested) {
        long revision = requested == 0 ? store.revision() : requested;
        if (revision > store.revision()) {
            return V3Error.FUTURE_REVISION.result();
        }
        // The oldest version that a compaction keeps was written before the compaction's revision.
        return store.changes(key, Math.max(revision, store.compactRevision()), 1, V3Value.BYTES_MAX)
                .flatMap(changes -> {
                    if (!changes.isEmpty() && changes.getFirst().revision() <= revision) {
                        return Result.of(changes.getFirst());
                    }
                    return revision < store.compactRevision()
                            ? V3Error.COMPACTED.result()
                            : new V3Error(V3Error.Code.NOT_FOUND, "The key did not exist at revision " + revision + ".")
                                    .result();
                });
    }

    private static V3View of(ByteString key, KeyChange change) {
        var part = new V3RevisionPart(
                new KeyLink(Escapes.of(key), V3Links.toKey(key)),
                V3Links.wayTo(key, V3ConsoleRoutes.PREFIX),
                V3Change.of(key, change, COMPARED_LINES_MAX),
                change.after() == null ? null : V3Held.of(change.after()));
        return new V3View(200, "v3-revision", part.key.name() + " at revision " + change.revision(), part);
    }
}
