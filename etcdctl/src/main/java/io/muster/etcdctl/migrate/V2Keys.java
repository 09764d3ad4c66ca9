package io.muster.etcdctl.migrate;

import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.store.Tree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The v2 keys at or below a prefix at one index, without directories.
public record V2Keys(long index, SortedMap<Key, Entry> entries, List<Key> emptyDirectories) {
    // It describes the cluster's own members.
    private static final Key MEMBERS = Key.of("/_etcd");

    /// A key's content.
    ///
    /// @param expiry the first to come of the key's own and those of its directories
    public record Entry(String value, @Nullable Expiry expiry) {}

    /// The end of a TTL.
    ///
    /// @param owner the key or directory that has the TTL
    public record Expiry(Key owner, Instant time) {
        public static @Nullable Expiry first(@Nullable Expiry inherited, Key key, @Nullable Instant own) {
            return own == null || (inherited != null && !own.isBefore(inherited.time))
                    ? inherited
                    : new Expiry(key, own);
        }
    }

    public static V2Keys none(long index) {
        return new V2Keys(index, new TreeMap<>(), new ArrayList<>());
    }

    /// The keys of a whole store that are at or below the prefix.
    public static V2Keys of(long index, Tree.Directory root, Key prefix) {
        V2Keys keys = none(index);
        Key key = Key.ROOT;
        Tree node = root;
        Expiry inherited = null;
        for (String name : prefix.segments()) {
            inherited = Expiry.first(inherited, key, node.expiration());
            key = key.child(name);
            node = node instanceof Tree.Directory parent ? parent.children().get(name) : null;
            if (node == null) {
                return keys;
            }
        }
        keys.add(key, node, inherited);
        return keys;
    }

    /// The keys of a recursive listing.
    ///
    /// @param inherited from the directories above it
    public static V2Keys of(long index, Node listing, @Nullable Expiry inherited) {
        V2Keys keys = none(index);
        keys.add(listing, inherited);
        return keys;
    }

    /// The distinct expiries, the latest first.
    public List<Expiry> expiries() {
        return entries.values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.expiry()))
                .distinct()
                .sorted(Comparator.comparing(Expiry::time).reversed())
                .toList();
    }

    /// The keys that a later state has added, changed or deleted. Expiry is no change, because leases expire too.
    List<Key> changedIn(V2Keys later, Instant now) {
        return Stream.concat(entries.keySet().stream(), later.entries.keySet().stream())
                .distinct()
                .filter(key -> later.entries.containsKey(key)
                        ? !Objects.equals(entries.get(key), later.entries.get(key))
                        : !hasExpired(key, now))
                .sorted()
                .toList();
    }

    private boolean hasExpired(Key key, Instant now) {
        Expiry expiry = Objects.requireNonNull(entries.get(key)).expiry();
        return expiry != null && !expiry.time().isAfter(now);
    }

    private void add(Key key, Tree node, @Nullable Expiry inherited) {
        Expiry expiry = Expiry.first(inherited, key, node.expiration());
        switch (node) {
            case Tree.File file -> entries.put(key, new Entry(file.value(), expiry));
            case Tree.Directory directory -> {
                if (directory.children().isEmpty()) {
                    emptyDirectories.add(key);
                }
                directory.children().forEach((name, child) -> {
                    if (!key.child(name).equals(MEMBERS)) {
                        add(key.child(name), child, expiry);
                    }
                });
            }
        }
    }

    private void add(Node node, @Nullable Expiry inherited) {
        Expiry expiry = Expiry.first(inherited, node.key(), node.expiration());
        if (!node.dir()) {
            entries.put(node.key(), new Entry(Objects.requireNonNullElse(node.value(), ""), expiry));
        } else if (node.nodes().isEmpty()) {
            emptyDirectories.add(node.key());
        }
        node.nodes().forEach(child -> add(child, expiry));
    }
}
