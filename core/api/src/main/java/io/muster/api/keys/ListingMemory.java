package io.muster.api.keys;

import io.muster.common.admission.Reservation;
import io.muster.keyspace.Children;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;

/// The memory of a recursive listing. While it is sent, it holds the full key of each directory that it has entered:
/// several megabytes for the deepest keys.
final class ListingMemory {

    private static final int STEP_BYTES = 32 << 10;

    private final Reservation memory;
    private final Duration patience;
    private long covered = STEP_BYTES;

    ListingMemory(Reservation memory, Duration patience) {
        this.memory = memory;
        this.patience = patience;
    }

    /// The same event, whose reader reserves memory as it descends. Without room in time, it throws.
    Event counted(Event event) {
        return new Event(event.action(), counted(event.node(), 0), event.prevNode(), event.index());
    }

    private Node counted(Node node, long above) {
        if (!node.dir()) {
            return node;
        }
        long held = above + node.key().path().length();
        if (held > covered) {
            cover(held + STEP_BYTES);
        }
        return new Node(
                node.key(),
                node.value(),
                true,
                node.expiration(),
                node.ttlSeconds(),
                new Counted(node.nodes(), held),
                node.modifiedIndex(),
                node.createdIndex());
    }

    private void cover(long bytes) {
        try {
            if (memory.growWithin(bytes - covered, patience)) {
                covered = bytes;
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new CancellationException("no memory for a deep listing");
    }

    private final class Counted extends Children {
        private final List<Node> nodes;
        private final long held;

        Counted(List<Node> nodes, long held) {
            this.nodes = nodes;
            this.held = held;
        }

        @Override
        public Iterator<Node> iterator() {
            Iterator<Node> each = nodes.iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return each.hasNext();
                }

                @Override
                public Node next() {
                    return counted(each.next(), held);
                }
            };
        }

        @Override
        public boolean isEmpty() {
            return nodes.isEmpty();
        }

        @Override
        public Node get(int index) {
            return counted(nodes.get(index), held);
        }

        @Override
        public int size() {
            return nodes.size();
        }
    }
}
