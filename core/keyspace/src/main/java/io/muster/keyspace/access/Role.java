package io.muster.keyspace.access;

import org.jspecify.annotations.Nullable;

/// A role: the keys that its users may read and write.
///
/// @param grant an empty grant from the role's creation, which etcd keeps and shows until the role is
///     changed; null when there was none
/// @param revoke like `grant`
public record Role(
        String name,
        Permissions permissions,
        @Nullable Permissions grant,
        @Nullable Permissions revoke) {
    /// The role that allows everything and never changes.
    public static final String ROOT = "root";

    /// The role of requests without credentials.
    public static final String GUEST = "guest";

    static final Role ROOT_ROLE = new Role(ROOT, Permissions.ALL);

    /// The permissions of guests, unless the role was created before access control was switched on.
    public static final Role DEFAULT_GUEST = new Role(GUEST, Permissions.ALL);

    public Role(String name, Permissions permissions) {
        this(name, permissions, null, null);
    }

    boolean allows(String path, boolean writes, boolean recursive) {
        return name.equals(ROOT)
                || (recursive ? permissions.allowAllBelow(path, writes) : permissions.allow(path, writes));
    }
}
