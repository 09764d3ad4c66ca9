package io.muster.keyspace;

import java.util.List;

/// The v2 keys of `etcdctl lock` and `elect`.
///
/// A *companion* is the entry with which the holder of a v3 lock excludes v2 clients while v2 is unused. It is an
/// ordinary key in every respect, except that it does not count as a use of v2.
public final class LockKeys {
    public static final Key LOCKS = Key.of("/locks");
    public static final Key ELECTIONS = Key.of("/elections");
    public static final List<Key> DIRECTORIES = List.of(LOCKS, ELECTIONS);

    // Sorts before the in-order keys of v2 clients, which arrive later.
    private static final String COMPANION_PREFIX = "0-v3-";

    private LockKeys() {}

    /// The key of a companion in the directory of a lock or election.
    public static Key companion(Key directory, long id) {
        return directory.child(COMPANION_PREFIX + Long.toHexString(id));
    }

    public static boolean isCompanion(Key key) {
        return isInDirectories(key) && isCompanionName(key.name());
    }

    /// Whether the key is one of [#DIRECTORIES], or below one.
    public static boolean isInDirectories(Key key) {
        return key.isAtOrBelow(LOCKS) || key.isAtOrBelow(ELECTIONS);
    }

    /// Whether a file with this name is a companion if it is below [#DIRECTORIES].
    public static boolean isCompanionName(String name) {
        return name.startsWith(COMPANION_PREFIX);
    }
}
