package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys that the roles of one user cover together.
///
/// @param granted the names of the user's roles
record KeyRights(List<String> granted, Map<String, RoleRanges> roles) {
    boolean hasEmptyStartKey() {
        return granted.stream().map(roles::get).anyMatch(role -> role != null && role.hasEmptyStartKey());
    }

    /// See [RoleRanges#withEmptyStartKeys].
    KeyRights withEmptyStartKeys() {
        Map<String, RoleRanges> wider = new TreeMap<>();
        for (String name : granted) {
            RoleRanges role = roles.get(name);
            if (role != null) {
                wider.put(name, role.withEmptyStartKeys());
            }
        }
        return new KeyRights(granted, wider);
    }

    boolean mayRead(KeyRange range) {
        return covers(range, false);
    }

    boolean mayWrite(KeyRange range) {
        return covers(range, true);
    }

    private boolean covers(KeyRange range, boolean write) {
        KeyRange part = around(range.start(), write);
        while (part != null) {
            ByteString end = part.end();
            if (end == null || !range.contains(end)) {
                return true;
            }
            part = around(end, write);
        }
        return false;
    }

    private @Nullable KeyRange around(ByteString key, boolean write) {
        for (String name : granted) {
            RoleRanges role = roles.get(name);
            var below = role == null ? null : (write ? role.writable() : role.readable()).floorEntry(key);
            if (below != null && below.getValue().contains(key)) {
                return below.getValue();
            }
        }
        return null;
    }
}
