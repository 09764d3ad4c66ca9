package io.muster.keyspace.store;

import io.muster.keyspace.Key;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The stored keys. The tree is immutable, so a root never changes after it was read. A write copies the path
/// to the changed node and, in a directory of n children, about log n references.
///
/// A node does not contain its own name or path, which follow from its place in the tree.
public sealed interface Tree {
    /// The time of the node's expiration; null when permanent.
    @Nullable
    Instant expiration();

    /// The index of the last write of this node.
    long modifiedIndex();

    /// The index of the write that created this node.
    long createdIndex();

    /// Roughly the bytes of this node and everything below it in a snapshot, in constant time.
    long weight();

    /// A node with a value.
    ///
    /// @param checksum of the value, for [TreeDigest]
    record File(String value, @Nullable Instant expiration, long modifiedIndex, long createdIndex, int checksum)
            implements Tree {
        public File(String value, @Nullable Instant expiration, long modifiedIndex, long createdIndex) {
            this(value, expiration, modifiedIndex, createdIndex, TreeDigest.checksum(value));
        }

        @Override
        public long weight() {
            return value.length();
        }

        File expiring(Instant when) {
            return new File(value, when, modifiedIndex, createdIndex, checksum);
        }
    }

    /// A node with children.
    ///
    /// @param children by last segment, in the order of their UTF-8 bytes
    /// @param sum of the children's digests, see [TreeDigest]
    /// @param heapBytes the [Footprint] of all nodes below it
    record Directory(
            PSortedMap<String, Tree> children,
            @Nullable Instant expiration,
            long modifiedIndex,
            long createdIndex,
            long sum,
            long weight,
            long heapBytes)
            implements Tree {
        // A node's indices, lengths and flags.
        private static final int NODE_BYTES = 10;

        static final Directory EMPTY_ROOT = made(0, null);

        public Directory(
                PSortedMap<String, Tree> children,
                @Nullable Instant expiration,
                long modifiedIndex,
                long createdIndex) {
            this(
                    children,
                    expiration,
                    modifiedIndex,
                    createdIndex,
                    TreeDigest.sum(children),
                    weigh(children),
                    measure(children));
        }

        private static long measure(Map<String, Tree> children) {
            long bytes = 0;
            for (Map.Entry<String, Tree> child : children.entrySet()) {
                bytes += measure(child.getKey(), child.getValue());
            }
            return bytes;
        }

        private static long measure(String name, @Nullable Tree child) {
            return switch (child) {
                case null -> 0;
                case File file -> Footprint.OBJECT_BYTES + Footprint.of(name) + Footprint.of(file.value);
                case Directory directory -> Footprint.OBJECT_BYTES + Footprint.of(name) + directory.heapBytes;
            };
        }

        private static long weigh(Map<String, Tree> children) {
            long weight = 0;
            for (Map.Entry<String, Tree> child : children.entrySet()) {
                weight += weigh(child.getKey(), child.getValue());
            }
            return weight;
        }

        private static long weigh(String name, @Nullable Tree child) {
            return child == null ? 0 : NODE_BYTES + name.length() + child.weight();
        }

        static Directory made(long index, @Nullable Instant expiration) {
            return new Directory(TreePMap.empty(Key.NAME_ORDER), expiration, index, index);
        }

        @Nullable
        Tree child(String name) {
            return children.get(name);
        }

        /// The number of nodes below this one.
        public long size() {
            long size = 0;
            for (Tree child : children.values()) {
                size += 1 + (child instanceof Directory directory ? directory.size() : 0);
            }
            return size;
        }

        Directory with(String name, Tree child) {
            int named = TreeDigest.checksum(name);
            Tree old = children.get(name);
            long changed = sumWithout(named, old) + TreeDigest.term(named, child);
            long heavier = weight - weigh(name, old) + weigh(name, child);
            return new Directory(
                    children.plus(name, child),
                    expiration,
                    modifiedIndex,
                    createdIndex,
                    changed,
                    heavier,
                    heapBytes - measure(name, old) + measure(name, child));
        }

        Directory without(String name) {
            Tree old = children.get(name);
            long changed = sumWithout(TreeDigest.checksum(name), old);
            long lighter = weight - weigh(name, old);
            return new Directory(
                    children.minus(name),
                    expiration,
                    modifiedIndex,
                    createdIndex,
                    changed,
                    lighter,
                    heapBytes - measure(name, old));
        }

        private long sumWithout(int nameChecksum, @Nullable Tree child) {
            return child == null ? sum : sum - TreeDigest.term(nameChecksum, child);
        }

        /// This directory without a node below it, and without the directories that have nothing else in them.
        public Directory without(Key key) {
            return without(key.segments());
        }

        private Directory without(List<String> path) {
            String name = path.getFirst();
            if (path.size() == 1) {
                return without(name);
            }
            if (!(children.get(name) instanceof Directory below) || below.children.isEmpty()) {
                return this;
            }
            Directory left = below.without(path.subList(1, path.size()));
            return left.children.isEmpty() ? without(name) : with(name, left);
        }

        Directory expiring(@Nullable Instant when) {
            return new Directory(children, when, modifiedIndex, createdIndex, sum, weight, heapBytes);
        }
    }
}
