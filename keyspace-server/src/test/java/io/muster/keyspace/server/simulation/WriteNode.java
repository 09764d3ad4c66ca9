package io.muster.keyspace.server.simulation;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// A committed entry that may come from a client, and the state after it. The writes of all histories form a tree: a
/// restored state or a copy of a disk continues at the last write that it has.
final class WriteNode {
    private final BitSet path;
    private final Map<ByteBuffer, WriteNode> next = new HashMap<>();

    /// The state before any write.
    WriteNode() {
        this.path = new BitSet();
    }

    WriteNode(WriteNode previous, int number) {
        this.path = previous.path();
        path.set(number);
    }

    /// The same for all logs that continue with this entry.
    WriteNode followedBy(byte[] entry, Supplier<WriteNode> created) {
        return next.computeIfAbsent(ByteBuffer.wrap(entry), _ -> created.get());
    }

    /// The numbers of this write and of all before it.
    BitSet path() {
        return (BitSet) path.clone();
    }

    /// Those of some writes that this state lacks.
    BitSet lacking(BitSet writes) {
        BitSet rest = (BitSet) writes.clone();
        rest.andNot(path);
        return rest;
    }
}
