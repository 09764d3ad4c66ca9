package io.muster.keyspace.store;

import io.muster.keyspace.Children;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
            case Tree.Directory directory -> node(key, node, new Listed(key, visible(directory), recursive, now), now);
        };
    }

    private static List<Map.Entry<String, Tree>> visible(Tree.Directory directory) {
        List<Map.Entry<String, Tree>> visible =
                new ArrayList<>(directory.children().size());
        for (var entry : directory.children().entrySet()) {
            if (!entry.getKey().startsWith("_")) {
                visible.add(entry);
            }
        }
        return visible;
    }

    private static final class Listed extends Children {
        private final Key directory;
        private final List<Map.Entry<String, Tree>> visible;
        private final boolean recursive;
        private final Instant now;

        Listed(Key directory, List<Map.Entry<String, Tree>> visible, boolean recursive, Instant now) {
            this.directory = directory;
            this.visible = visible;
            this.recursive = recursive;
            this.now = now;
        }

        @Override
        public Node get(int index) {
            var entry = visible.get(index);
            Key key = directory.child(entry.getKey());
            return recursive ? listed(key, entry.getValue(), true, now) : alone(key, entry.getValue(), now);
        }

        @Override
        public int size() {
            return visible.size();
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
