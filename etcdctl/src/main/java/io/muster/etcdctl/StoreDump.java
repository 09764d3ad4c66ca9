package io.muster.etcdctl;

import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.keyspace.wire.SavedStoreReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The JSON of an original v2 store. The snapshots of etcd 0.x and 2.x contain it, and the original's `import
/// --snap` reads it.
final class StoreDump {
    private final Instant now;

    /// @param now keys that have expired by then are omitted
    StoreDump(Instant now) {
        this.now = now;
    }

    /// Parses the whole tree.
    ///
    /// @throws IOException when this is not such a store
    Subtree read(byte[] bytes) throws IOException {
        try {
            return subtree(SavedStoreReader.readTree(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new IOException("is not the JSON of a store: " + e.getMessage(), e);
        }
    }

    /// Removes hidden keys from the tree, except the named ones.
    ///
    /// @param shown hidden keys to import with everything below them
    static Subtree visible(Key at, Subtree tree, List<Key> shown) {
        if (!(tree instanceof Subtree.Branch branch)) {
            return tree;
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        branch.children().forEach((name, child) -> {
            Key key = at.child(name);
            boolean asked = shown.stream().anyMatch(key::isAtOrBelow);
            boolean leadsThere = shown.stream().anyMatch(wanted -> wanted.isAtOrBelow(key));
            if (!key.isHidden() || asked) {
                children.put(name, visible(key, child, shown));
            } else if (leadsThere) {
                children.put(name, only(key, child, shown));
            }
        });
        return new Subtree.Branch(children, branch.ttl());
    }

    private static Subtree only(Key at, Subtree tree, List<Key> shown) {
        Subtree visible = visible(at, tree, shown);
        if (!(visible instanceof Subtree.Branch branch)) {
            return visible;
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        branch.children().forEach((name, child) -> {
            Key key = at.child(name);
            if (shown.stream().anyMatch(wanted -> key.isAtOrBelow(wanted) || wanted.isAtOrBelow(key))) {
                children.put(name, child);
            }
        });
        return new Subtree.Branch(children, branch.ttl());
    }

    private Subtree subtree(Tree tree) {
        if (tree instanceof Tree.File file) {
            return new Subtree.Leaf(file.value(), ttl(file));
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        ((Tree.Directory) tree).children().forEach((name, child) -> {
            if (ttl(child) >= 0) {
                children.put(name, subtree(child));
            }
        });
        return new Subtree.Branch(children, ttl(tree));
    }

    // 0 for a permanent node, negative for an expired one.
    private long ttl(Tree node) {
        Instant expiration = node.expiration();
        if (expiration == null || expiration.isBefore(Instant.EPOCH)) {
            return 0;
        }
        long millis = expiration.toEpochMilli() - now.toEpochMilli();
        return millis <= 0 ? -1 : (millis + 999) / 1000;
    }
}
