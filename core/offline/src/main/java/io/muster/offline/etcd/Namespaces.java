package io.muster.offline.etcd;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.keyspace.wire.SavedStore;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The two parts of a store of etcd 2 or 3: the keys of clients, which are below `/1`, and what etcd keeps beside
/// them.
///
/// @param keys without members and access control, which are in `system`
/// @param system a tree without the keys of clients
record Namespaces(StoreImage keys, Tree.Directory system) {
    static final Key KEYS = Key.of("/1");

    /// The parts of a new store.
    static final Namespaces EMPTY = of(new SavedStore(root(TreePMap.empty(Key.NAME_ORDER)), 0, List.of()));

    static Namespaces of(SavedStore store) {
        PSortedMap<String, Tree> all = store.root().children();
        PSortedMap<String, Tree> clients = all.get(KEYS.name()) instanceof Tree.Directory directory
                ? directory.children()
                : TreePMap.empty(Key.NAME_ORDER);
        List<HistorySlot> history = store.history().stream()
                .map(slot -> new HistorySlot(slot.index(), within(slot.event())))
                .toList();
        return new Namespaces(
                new StoreImage(store.index(), Instant.EPOCH, root(clients), ClusterMembers.NONE, history, Access.NONE),
                root(all.minus(KEYS.name())));
    }

    /// The key as clients know it.
    static Key within(Key key) {
        return Key.of(key.path().substring(KEYS.path().length()));
    }

    private static Tree.Directory root(PSortedMap<String, Tree> children) {
        return new Tree.Directory(children, null, 0, 0);
    }

    // Clients hear of their own keys only.
    private static @Nullable Event within(@Nullable Event event) {
        if (event == null || !event.node().key().isAtOrBelow(KEYS)) {
            return null;
        }
        Node before = event.prevNode();
        return new Event(event.action(), within(event.node()), before == null ? null : within(before), event.index());
    }

    private static Node within(Node node) {
        return new Node(
                within(node.key()),
                node.value(),
                node.dir(),
                node.expiration(),
                node.ttlSeconds(),
                List.of(),
                node.modifiedIndex(),
                node.createdIndex());
    }
}
