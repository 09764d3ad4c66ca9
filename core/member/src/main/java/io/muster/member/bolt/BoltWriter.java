package io.muster.member.bolt;

import static io.muster.member.bolt.BoltPages.ELEMENT;
import static io.muster.member.bolt.BoltPages.HEADER;

import io.muster.common.bytes.ByteSink;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Streams a bbolt file from sorted entries, with one unfinished node per level in memory. The file begins with its
/// size and its root page, so the entries are visited twice: first only to count the pages.
final class BoltWriter {
    private static final int PAGE = 4096;
    // A node of several pages wastes less space at its end.
    private static final int NODE_BYTES = 4 * PAGE;
    // bbolt needs two children in every branch.
    private static final int MIN_CHILDREN = 2;
    private static final int META_PAGES = 2;
    private static final long NO_FREE_LIST = -1;

    /// Null while the pages are counted.
    private final @Nullable ByteSink sink;

    private final Tree buckets = new Tree(BoltPages.BUCKET);
    private long pages = META_PAGES;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(byte[] key, int size, Supplier<byte[]> value) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Child(byte[] firstKey, long page) {}

    private BoltWriter(@Nullable ByteSink sink) {
        this.sink = sink;
    }

    /// Writes a file.
    ///
    /// @param content must add the same buckets and entries at each call
    /// @param size gets the size of the file before its first byte is written
    static void write(Consumer<BoltWriter> content, LongConsumer size, ByteSink to) {
        BoltWriter counter = new BoltWriter(null);
        content.accept(counter);
        long root = counter.buckets.finish();
        size.accept(counter.pages * PAGE);
        for (int id = 0; id < META_PAGES; id++) {
            to.take(meta(id, root, counter.pages), 0, PAGE);
        }
        BoltWriter writer = new BoltWriter(to);
        content.accept(writer);
        if (writer.buckets.finish() != root || writer.pages != counter.pages) {
            throw new IllegalStateException("the content of the snapshot changed while it was written");
        }
    }

    /// Adds a bucket. Names must ascend.
    void bucket(String name, Consumer<Tree> entries) {
        Tree tree = new Tree(0);
        entries.accept(tree);
        byte[] rootAndSequence = new byte[2 * Long.BYTES];
        littleEndian(rootAndSequence).putLong(tree.finish());
        buckets.put(name, rootAndSequence);
    }

    /// The entries of a bucket. Keys must ascend as unsigned bytes.
    final class Tree {
        private final int flags;
        private final List<Entry> leaf = new ArrayList<>();
        private final List<List<Child>> levels = new ArrayList<>();
        private byte[] lastKey = {};
        private int leafBytes = HEADER;

        private Tree(int flags) {
            this.flags = flags;
        }

        void put(String key, byte[] value) {
            put(key.getBytes(StandardCharsets.UTF_8), value);
        }

        void put(byte[] key, byte[] value) {
            put(key, value.length, () -> value);
        }

        /// The value is requested only when it is written.
        void put(byte[] key, int size, Supplier<byte[]> value) {
            if (Arrays.compareUnsigned(key, lastKey) <= 0) {
                throw new IllegalArgumentException("the keys of a bucket must ascend");
            }
            lastKey = key;
            int bytes = ELEMENT + key.length + size;
            if (!leaf.isEmpty() && leafBytes + bytes > NODE_BYTES) {
                endLeaf();
            }
            leaf.add(new Entry(key, size, value));
            leafBytes += bytes;
        }

        /// Returns the root page.
        private long finish() {
            endLeaf();
            for (int level = 0; ; level++) {
                List<Child> children = levels.get(level);
                if (children.size() == 1) {
                    return children.getFirst().page();
                }
                endBranch(level, children);
            }
        }

        private void endLeaf() {
            Child child =
                    new Child(leaf.isEmpty() ? new byte[0] : leaf.getFirst().key(), pages);
            node(BoltPages.LEAF, leaf.size(), leafBytes, page -> {
                int data = HEADER + leaf.size() * ELEMENT;
                for (Entry entry : leaf) {
                    byte[] value = entry.value().get();
                    if (value.length != entry.size()) {
                        throw new IllegalStateException("a value has " + value.length + " bytes, not " + entry.size());
                    }
                    int offset = data - page.position();
                    page.putInt(flags).putInt(offset).putInt(entry.key().length).putInt(value.length);
                    page.put(data, entry.key()).put(data + entry.key().length, value);
                    data += entry.key().length + value.length;
                }
            });
            leaf.clear();
            leafBytes = HEADER;
            add(0, child);
        }

        private void add(int level, Child child) {
            if (level == levels.size()) {
                levels.add(new ArrayList<>());
            }
            List<Child> children = levels.get(level);
            children.add(child);
            if (children.size() >= 2 * MIN_CHILDREN && branchBytes(children) > PAGE) {
                // The rest may be the last branch of its level.
                endBranch(level, children.subList(0, children.size() - MIN_CHILDREN));
            }
        }

        private void endBranch(int level, List<Child> children) {
            Child branch = new Child(children.getFirst().firstKey(), pages);
            node(BoltPages.BRANCH, children.size(), branchBytes(children), page -> {
                int data = HEADER + children.size() * ELEMENT;
                for (Child child : children) {
                    int offset = data - page.position();
                    page.putInt(offset).putInt(child.firstKey().length).putLong(child.page());
                    page.put(data, child.firstKey());
                    data += child.firstKey().length;
                }
            });
            children.clear();
            add(level + 1, branch);
        }
    }

    private void node(int kind, int count, int bytes, Consumer<ByteBuffer> elements) {
        int length = Math.ceilDiv(bytes, PAGE);
        if (sink != null) {
            byte[] node = new byte[length * PAGE];
            elements.accept(header(node, pages, kind, count));
            sink.take(node, 0, node.length);
        }
        pages += length;
    }

    private static int branchBytes(List<Child> children) {
        int bytes = HEADER;
        for (Child child : children) {
            bytes += ELEMENT + child.firstKey().length;
        }
        return bytes;
    }

    // Its transaction has the number of its page, as in a new file.
    private static byte[] meta(int id, long root, long pages) {
        byte[] bytes = new byte[PAGE];
        ByteBuffer page = header(bytes, id, BoltPages.META, 0);
        page.putInt(BoltPages.MAGIC).putInt(BoltPages.VERSION).putInt(PAGE).putInt(0);
        page.putLong(root).putLong(0).putLong(NO_FREE_LIST).putLong(pages).putLong(id);
        page.putLong(BoltPages.checksum(page, HEADER));
        return bytes;
    }

    private static ByteBuffer header(byte[] node, long id, int kind, int count) {
        return littleEndian(node)
                .putLong(id)
                .putShort((short) kind)
                .putShort((short) count)
                .putInt(node.length / PAGE - 1);
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
