package io.muster.keyspace.reserved;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import java.util.List;
import java.util.Optional;

/// What the reserved directories leave to one application. While v2 authentication is enabled, its rules apply too.
///
/// @param user the application's v2 user, if it has one
public record ReservedAccess(List<Key> reserved, Access access, Optional<User> user) {
    /// The access of a client that is no application.
    public static final ReservedAccess UNRESTRICTED = new ReservedAccess(List.of(), Access.NONE, Optional.empty());

    /// The reserved directory that forbids reading or watching a key. One below the key is [#omitted] instead.
    public Optional<Key> barsRead(Key key, boolean recursive) {
        return barsInside(key, false, recursive);
    }

    /// The reserved directory that forbids any write of a key. A directory above can be deleted, replaced by a file or
    /// given a TTL, so it counts too.
    public Optional<Key> barsWrite(Key key, boolean recursive) {
        // The store refuses to change the root.
        return barsInside(key, true, recursive)
                .or(() -> key.isRoot()
                        ? Optional.empty()
                        : closedBelow(key, true).stream().findFirst());
    }

    /// The same for one command, which may be harmless for a reserved directory below its key.
    public Optional<Key> barsWrite(Key key, boolean recursive, KeyCommand command) {
        boolean onlyAdds =
                switch (command) {
                    case Command.Create create -> create.dir() && create.ttl() == null;
                    case Command.Set set -> set.dir() && set.ttl() == null;
                    case Command.CreateInOrder _ -> true;
                    case Command.Update _, Command.CompareAndSwap _, Command.Delete _, Command.CompareAndDelete _ ->
                        false;
                };
        return onlyAdds ? barsInside(key, true, recursive) : barsWrite(key, recursive);
    }

    /// The reserved directory that forbids adding keys to a directory.
    public Optional<Key> barsWriteIn(Key directory) {
        return barsInside(directory, true, false);
    }

    /// The reserved directories that a listing of a key must not show.
    public List<Key> omitted(Key key) {
        return closedBelow(key, false);
    }

    /// The reason for a refusal, with the remedy.
    public static String refusal(Key directory) {
        return directory + " is reserved, and closed to application certificates; use root's certificate, grant the"
                + " keys to a v2 role of this user, or run etcdctl reserved open";
    }

    private Optional<Key> barsInside(Key key, boolean writes, boolean recursive) {
        for (Key directory : reserved) {
            if (key.isAtOrBelow(directory)) {
                return isGranted(key, writes, recursive) ? Optional.empty() : Optional.of(directory);
            }
        }
        return Optional.empty();
    }

    private List<Key> closedBelow(Key key, boolean writes) {
        return reserved.stream()
                .filter(directory -> directory.isAtOrBelow(key) && !directory.equals(key))
                .filter(directory -> !isGranted(directory, writes, true))
                .toList();
    }

    // A permission for what is in a directory covers the directory with a slash at its end.
    private boolean isGranted(Key key, boolean writes, boolean recursive) {
        return access.grants(user, key.path(), writes, recursive)
                || access.grants(user, key.path() + "/", writes, recursive);
    }
}
