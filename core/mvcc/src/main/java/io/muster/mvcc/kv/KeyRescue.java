package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.ReadableRows;
import io.muster.mvcc.backend.ReadableRows.Gap;
import io.muster.mvcc.backend.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the newest version of each key in damaged tables. `LATEST` has them, and where that is unreadable, the last
/// change of the key in `REVISIONS` has the same. An older version is never taken for the newest.
public final class KeyRescue {
    /// The receiver of the keys. It may get several changes of one key, oldest first.
    public interface Target {
        void put(int sub, KeyValue version);

        void delete(long revision, int sub, ByteString key);
    }

    /// A key whose value is unreadable.
    ///
    /// @param valueBytes -1 if the newest version is unknown; the key may even be deleted
    public record LostKey(long modRevision, int valueBytes, long lease) {}

    private final ReadableRows rows;
    private final List<ReadableRows> spares;
    private final ByteString placeholder;
    private final Target target;
    private final NavigableMap<ByteString, LostKey> lost = new TreeMap<>(KeyRange.ORDER);
    private List<Gap> unknown = List.of();
    private long revision;

    /// @param spares possibly outdated rows of the same store. They serve for values, which never change.
    /// @param placeholder the value that the target gets in place of an unreadable one
    public KeyRescue(ReadableRows rows, List<ReadableRows> spares, ByteString placeholder, Target target) {
        this.rows = rows;
        this.spares = spares;
        this.placeholder = placeholder;
        this.target = target;
    }

    public void run() {
        List<Gap> gaps =
                rows.forEach(Table.LATEST, row -> put(Version.read(ByteString.copyFrom(row.key()), row.value())));
        List<Gap> changeGaps = rows.forEach(
                Table.REVISIONS,
                row -> revision = Math.max(revision, ByteBuffer.wrap(row.key()).getLong()));
        if (gaps.isEmpty()) {
            return;
        }
        unknown = changeGaps.isEmpty() ? List.of() : gaps;
        // A change before this one may have been replaced by an unreadable change.
        Gap doubtful = changeGaps.isEmpty()
                ? null
                : new Gap(new byte[0], changeGaps.getLast().before());
        var _ = rows.forEach(Table.REVISIONS, row -> {
            Change change = Change.read(row);
            byte[] key = change.key().toByteArray();
            if (gaps.stream().anyMatch(gap -> gap.contains(key))) {
                replay(change, doubtful == null || !doubtful.contains(row.key()));
            }
        });
    }

    public NavigableMap<ByteString, LostKey> lost() {
        return lost;
    }

    /// The ranges in which even the names of keys may be lost.
    public List<Gap> unknown() {
        return unknown;
    }

    /// The highest revision that was seen.
    public long revision() {
        return revision;
    }

    private void replay(Change change, boolean isReliable) {
        Version version = change.after();
        lost.remove(change.key());
        if (isReliable && version != null) {
            put(version);
        } else if (isReliable) {
            target.delete(change.revision(), change.sub(), change.key());
        } else if (version != null) {
            lost.put(change.key(), new LostKey(version.mod(), -1, version.lease()));
        }
    }

    private void put(Version version) {
        revision = Math.max(revision, version.mod());
        ByteString value = valueOf(version);
        if (value == null) {
            lost.put(version.key(), new LostKey(version.mod(), version.valueBytes(), version.lease()));
        }
        target.put(version.sub(), version.with(value == null ? placeholder : value));
    }

    private @Nullable ByteString valueOf(Version version) {
        if (version.valueBytes() == 0) {
            return ByteString.EMPTY;
        }
        byte[] value = rows.get(Table.VALUES, RowKeys.value(version));
        for (ReadableRows spare : spares) {
            value = value != null ? value : spare.get(Table.VALUES, RowKeys.value(version));
        }
        return value == null || value.length != version.valueBytes() ? null : ByteString.copyFrom(value);
    }
}
