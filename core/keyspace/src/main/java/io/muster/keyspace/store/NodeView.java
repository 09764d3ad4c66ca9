package io.muster.keyspace.store;

import io.muster.keyspace.Children;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The conversion of stored nodes to the nodes of a response.
final class NodeView {
    /// etcd stores 64 bits of nanoseconds, which reach no further back.
    private static final Duration LONG_PAST = Duration.ofSeconds(-9_223_372_036L);

    private NodeView() {}

    /// The node in the response to a write: a directory has no children.
    static Node alone(Key key, Tree node, Instant now) {
        return node(key, node, List.of(), now);
    }

    /// The node in the response to a read: a directory has its children except for hidden ones.
    static Node listed(Key key, Tree node, boolean recursive, Instant now) {
        return switch (node) {
            case Tree.File _ -> alone(key, node, now);
            case Tree.Directory directory -> node(key, node, new Listed(key, directory, recursive, now), now);
        };
    }

    /// Iterating copies nothing, so a slow client of a large directory holds little memory.
    private static final class Listed extends Children {
        private final Key key;
        private final Tree.Directory directory;
        private final boolean recursive;
        private final Instant now;

        // Only for access by position.
        private volatile @Nullable List<Map.Entry<String, Tree>> indexed;

        Listed(Key key, Tree.Directory directory, boolean recursive, Instant now) {
            this.key = key;
            this.directory = directory;
            this.recursive = recursive;
            this.now = now;
        }

        @Override
        public Iterator<Node> iterator() {
            Iterator<Map.Entry<String, Tree>> entries =
                    directory.children().entrySet().iterator();
            return new Iterator<>() {
                private Map.@Nullable Entry<String, Tree> next = nextVisible(entries);

                @Override
                public boolean hasNext() {
                    return next != null;
                }

                @Override
                public Node next() {
                    Map.Entry<String, Tree> entry = next;
                    if (entry == null) {
                        throw new NoSuchElementException();
                    }
                    next = nextVisible(entries);
                    return child(entry);
                }
            };
        }

        @Override
        public boolean isEmpty() {
            return nextVisible(directory.children().entrySet().iterator()) == null;
        }

        @Override
        public Node get(int index) {
            return child(indexed().get(index));
        }

        @Override
        public int size() {
            return indexed().size();
        }

        private List<Map.Entry<String, Tree>> indexed() {
            List<Map.Entry<String, Tree>> entries = indexed;
            if (entries == null) {
                entries = new ArrayList<>(directory.children().entrySet());
                entries.removeIf(Listed::isHidden);
                indexed = entries;
            }
            return entries;
        }

        private Node child(Map.Entry<String, Tree> entry) {
            Key child = key.child(entry.getKey());
            return recursive ? listed(child, entry.getValue(), true, now) : alone(child, entry.getValue(), now);
        }

        private static Map.@Nullable Entry<String, Tree> nextVisible(Iterator<Map.Entry<String, Tree>> entries) {
            while (entries.hasNext()) {
                Map.Entry<String, Tree> entry = entries.next();
                if (!isHidden(entry)) {
                    return entry;
                }
            }
            return null;
        }

        private static boolean isHidden(Map.Entry<String, Tree> entry) {
            return entry.getKey().startsWith("_");
        }
    }

    /// The node in the response to its removal.
    static Node removed(Key key, boolean dir, long index, long createdIndex) {
        return new Node(key, null, dir, null, 0, List.of(), index, createdIndex);
    }

    private static Node node(Key key, Tree node, List<Node> children, Instant now) {
        String value =
                switch (node) {
                    case Tree.File file -> file.value();
                    case Tree.Directory _ -> null;
                };
        Instant expiration = node.expiration();
        return new Node(
                key,
                value,
                value == null,
                expiration,
                ttlSeconds(expiration, now),
                children,
                node.modifiedIndex(),
                node.createdIndex());
    }

    /// The remaining time in whole seconds, rounded up; 0 when permanent.
    static long ttlSeconds(@Nullable Instant expiration, Instant now) {
        if (expiration == null) {
            return 0;
        }
        Duration left = Duration.between(now, expiration);
        if (left.compareTo(LONG_PAST) < 0) {
            return LONG_PAST.toSeconds();
        }
        return left.getSeconds() + (left.getNano() > 0 ? 1 : 0);
    }
}
