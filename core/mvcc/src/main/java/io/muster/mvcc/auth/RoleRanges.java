package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.v3.Permission;
import io.muster.mvcc.api.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A role, with its permissions merged into disjoint ranges by their first key.
///
/// @param readable like `writable`, without permissions that have an empty start key. etcd sorts that key last, so
///     they grant nothing.
record RoleRanges(
        StoredRole stored, NavigableMap<ByteString, KeyRange> readable, NavigableMap<ByteString, KeyRange> writable) {
    static RoleRanges of(StoredRole role) {
        return of(role, false);
    }

    /// The ranges by the rule of releases before 0.4.0, in which an empty start key sorts first.
    RoleRanges withEmptyStartKeys() {
        return hasEmptyStartKey() ? of(stored, true) : this;
    }

    // Permissions are sorted by their start keys, also in etcd's files.
    boolean hasEmptyStartKey() {
        return stored.getPermissionsCount() > 0
                && stored.getPermissions(0).getKey().isEmpty();
    }

    private static RoleRanges of(StoredRole role, boolean withEmptyStartKeys) {
        return new RoleRanges(
                role,
                merge(role, Permission.Type.READ, withEmptyStartKeys),
                merge(role, Permission.Type.WRITE, withEmptyStartKeys));
    }

    private static NavigableMap<ByteString, KeyRange> merge(
            StoredRole role, Permission.Type type, boolean withEmptyStartKeys) {
        List<KeyRange> ranges = role.getPermissionsList().stream()
                .filter(granted -> granted.getPermType() == type || granted.getPermType() == Permission.Type.READWRITE)
                .filter(granted -> withEmptyStartKeys || !granted.getKey().isEmpty())
                .map(granted -> KeyRange.of(granted.getKey(), granted.getRangeEnd()))
                .filter(range -> !range.isEmpty())
                .sorted(Comparator.comparing(KeyRange::start, KeyRange.ORDER))
                .toList();
        NavigableMap<ByteString, KeyRange> merged = new TreeMap<>(KeyRange.ORDER);
        for (KeyRange range : ranges) {
            Map.Entry<ByteString, KeyRange> last = merged.lastEntry();
            ByteString end = range.end();
            if (last == null || !last.getValue().contains(range.start())) {
                merged.put(range.start(), range);
            } else if (end == null || !last.getValue().contains(end)) {
                merged.put(last.getKey(), new KeyRange(last.getKey(), end));
            }
        }
        return merged;
    }
}
