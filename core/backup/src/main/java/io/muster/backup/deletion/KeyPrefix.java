package io.muster.backup.deletion;

import com.google.protobuf.ByteString;
import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.mvcc.api.KeyRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Selects the v3 keys that begin with a text, and the v2 key or directory that has it as its path. The empty text
/// selects all keys.
public record KeyPrefix(String text) {
    // It describes the cluster's own members.
    private static final String OWN_KEYS = "_etcd";

    public ByteString bytes() {
        return ByteString.copyFrom(Utf8.encode(text));
    }

    public KeyRange range() {
        return KeyRange.prefix(bytes());
    }

    /// Empty for a text such as `..`, which would name more in v2 than it appears to.
    public Optional<Key> path() {
        Key key = Key.of(text);
        String absolute = text.startsWith("/") ? text : "/" + text;
        return absolute.equals(key.path()) || (!key.isRoot() && absolute.equals(key.path() + "/"))
                ? Optional.of(key)
                : Optional.empty();
    }

    /// The v2 node that is selected with all below it; null if there is none.
    public @Nullable Tree in(Tree.Directory root) {
        Tree node = path().map(key -> find(root.without(Key.ROOT.child(OWN_KEYS)), key))
                .orElse(null);
        return node instanceof Tree.File && text.endsWith("/") ? null : node;
    }

    /// The node with a path; null if there is none.
    public static @Nullable Tree find(Tree root, Key key) {
        Tree node = root;
        for (String name : key.segments()) {
            node = node instanceof Tree.Directory directory
                    ? directory.children().get(name)
                    : null;
        }
        return node;
    }
}
