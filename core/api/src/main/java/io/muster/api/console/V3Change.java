package io.muster.api.console;

import com.google.protobuf.ByteString;
import io.muster.mvcc.kv.KeyChange;
import io.muster.mvcc.kv.KeyVersion;
import org.jspecify.annotations.Nullable;

/// What a page shows of one revision of a v3 key.
///
/// @param note the new size, and a change of the lease
record V3Change(long revision, String href, String what, String note, ValueDiff diff) {
    /// @param linesMax how many lines of each value to compare
    static V3Change of(ByteString key, KeyChange change, int linesMax) {
        KeyVersion after = change.after();
        return new V3Change(
                change.revision(),
                V3Links.toRevision(key, change.revision()),
                after == null ? "deleted" : after.number() == 1 ? "created" : "modified",
                after == null ? "" : KeyRow.size(after.valueBytes()) + leaseChange(change.before(), after),
                diff(change, linesMax));
    }

    private static String leaseChange(@Nullable KeyVersion before, KeyVersion after) {
        if (after.lease() == (before == null ? 0 : before.lease())) {
            return "";
        }
        return after.lease() == 0 ? ", lease removed" : ", lease " + V3Held.lease(after);
    }

    private static ValueDiff diff(KeyChange change, int linesMax) {
        if (change.beforeCompacted()) {
            return ValueDiff.none("The previous version is compacted.");
        }
        ByteString before =
                change.before() == null ? ByteString.EMPTY : change.before().value();
        ByteString after =
                change.after() == null ? ByteString.EMPTY : change.after().value();
        if (before == null || after == null) {
            return ValueDiff.none("The value is too large to compare on this page.");
        }
        if (before.equals(after)) {
            return ValueDiff.none(before.isEmpty() ? "The value is empty." : "The value is unchanged.");
        }
        return ValueDiff.of(before, after, linesMax);
    }
}
