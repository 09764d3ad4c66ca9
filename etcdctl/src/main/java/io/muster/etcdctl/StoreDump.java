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

/// The keys that `import --snap` takes from the JSON of a v2 store, as in the snapshots of etcd 0.x and 2.x.
///
/// @param now keys that have expired by then are omitted
/// @param shown hidden keys to import with everything below them; other hidden keys are omitted
record StoreDump(Instant now, List<Key> shown) {
    /// The import is recursive.
    private static final int MAX_DEPTH = 500;

    Subtree read(byte[] bytes) throws IOException {
        try {
            return subtree(Key.ROOT, SavedStoreReader.readTree(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new IOException("is not the JSON of a store: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Subtree subtree(Key at, Tree tree) {
        if (tree instanceof Tree.File file) {
            return new Subtree.Leaf(file.value(), ttl(file));
        }
        if (at.depth() > MAX_DEPTH) {
            throw new IllegalArgumentException(
                    "has directories nested deeper than " + MAX_DEPTH + " levels; remove them from the file");
        }
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        ((Tree.Directory) tree).children().forEach((name, child) -> {
            Key key = at.child(name);
            boolean wanted = shown.stream().anyMatch(named -> key.isAtOrBelow(named) || named.isAtOrBelow(key));
            if (ttl(child) >= 0 && (wanted || !(key.isHidden() || at.isHidden()))) {
                children.put(name, subtree(key, child));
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
