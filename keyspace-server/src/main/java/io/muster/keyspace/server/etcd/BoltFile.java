package io.muster.keyspace.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A read-only view of a bbolt file, the format of etcd's v3 store and snapshots. It reads page by page, takes no
/// lock, and checks every offset, so a damaged file gives [Damage].
///
/// A running etcd reuses pages two transactions after it replaced them. That can look like damage; see [#hasChanged].
final class BoltFile implements Closeable {
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int HEADER = 16;
    private static final int ELEMENT = 16;
    private static final int META = 56;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int MIN_PAGE = 512;
    private static final int MAX_PAGE = 1 << 16;
    private static final int MAX_DEPTH = 64;

    private final Path file;
    private final FileChannel channel;
    private final Meta meta;
    private final Map<String, Item> buckets = new HashMap<>();

    /// An entry of a bucket.
    ///
    /// @param offset the position of the value in the file, for [#read]
    record Item(ByteString key, ByteString value, long offset) {}

    /// The receiver of a bucket's entries.
    @FunctionalInterface
    interface Visitor {
        void visit(Item item) throws IOException;
    }

    /// The parser of a value.
    @FunctionalInterface
    interface Decoder<T> {
        T decode(ByteString value) throws InvalidProtocolBufferException;
    }

    private record Meta(int pageSize, long root, long pages, long transaction) {}

    /// A page with its overflow pages.
    private record Page(ByteBuffer bytes, long offset) {
        int kind() {
            return bytes.getShort(8);
        }

        int count() {
            return Short.toUnsignedInt(bytes.getShort(10));
        }

        long child(int element) {
            return bytes.getLong(HEADER + element * ELEMENT + 8);
        }
    }

    private BoltFile(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        this.meta = newestMeta().orElseThrow(() -> new Damage(file, "it has no valid meta page"));
        if (meta.pages < 0 || meta.pages > Math.min(channel.size() / meta.pageSize, Integer.MAX_VALUE)) {
            throw new Damage(file, "it is truncated to " + channel.size() + " bytes");
        }
        new Walk(item -> buckets.put(item.key.toStringUtf8(), item)).run(page(meta.root));
        // bbolt creates a file with transactions 0 and 1, and etcd's first one adds buckets.
        if (buckets.isEmpty() && meta.transaction > 1) {
            throw new Damage(file, "it has no buckets");
        }
    }

    /// Opens the file at its newest transaction.
    static BoltFile open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        try {
            return new BoltFile(file, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /// Whether the file begins like a bbolt file. The rest may be damaged.
    static boolean isBolt(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer magic = ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN);
            return channel.read(magic, HEADER) == 4 && magic.getInt(0) == MAGIC;
        }
    }

    /// Whether there is such a top-level bucket.
    boolean has(String bucket) {
        return buckets.containsKey(bucket);
    }

    /// Visits the entries of a top-level bucket in ascending order. A missing bucket has none.
    void forEach(String bucket, Visitor visitor) throws IOException {
        Item item = buckets.get(bucket);
        if (item == null) {
            return;
        }
        ByteBuffer value = item.value.asReadOnlyByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (value.limit() < HEADER) {
            throw new Damage(file, item.offset, "a bucket without a header");
        }
        long root = value.getLong(0);
        // A small bucket has its only page within the value.
        Page page = root != 0 ? page(root) : checked(value.slice(HEADER, value.limit() - HEADER), item.offset + HEADER);
        new Walk(visitor).run(page);
    }

    /// The value of a key in a small bucket.
    <T> Optional<T> find(String bucket, String key, Decoder<T> decoder) throws IOException {
        List<T> found = new ArrayList<>();
        forEach(bucket, item -> {
            if (item.key.equals(ByteString.copyFromUtf8(key))) {
                found.add(decoder.decode(item.value));
            }
        });
        return found.stream().findFirst();
    }

    /// Whether a bucket is missing or has no entries. It reads at most one entry.
    boolean isEmpty(String bucket) throws IOException {
        IOException found = new IOException();
        try {
            forEach(bucket, _ -> {
                throw found;
            });
            return true;
        } catch (IOException e) {
            if (!e.equals(found)) {
                throw e;
            }
            return false;
        }
    }

    /// The size of all pages, the free ones included.
    long size() {
        return meta.pages * meta.pageSize;
    }

    /// Reads a value again.
    ByteString read(long offset, int length) throws IOException {
        return UnsafeByteOperations.unsafeWrap(bytes(offset, length));
    }

    /// Whether a transaction was committed since the file was opened.
    boolean hasChanged() throws IOException {
        return !newestMeta().equals(Optional.of(meta));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private Optional<Meta> newestMeta() throws IOException {
        Meta first = metaAt(0);
        // The second one is a page further, and only a meta page tells the page size.
        for (int size = MIN_PAGE; size <= MAX_PAGE; size *= 2) {
            Meta second = first == null || first.pageSize == size ? metaAt(size) : null;
            if (second != null && second.pageSize == size) {
                return Optional.of(first != null && first.transaction > second.transaction ? first : second);
            }
        }
        return Optional.ofNullable(first);
    }

    private @Nullable Meta metaAt(long offset) throws IOException {
        if (offset + HEADER + META + Long.BYTES > channel.size()) {
            return null;
        }
        ByteBuffer bytes = bytes(offset + HEADER, META + Long.BYTES);
        long fnv = 0xcbf29ce484222325L;
        for (int i = 0; i < META; i++) {
            fnv = (fnv ^ Byte.toUnsignedInt(bytes.get(i))) * 0x100000001b3L;
        }
        int pageSize = bytes.getInt(8);
        boolean isValid = bytes.getInt(0) == MAGIC
                && bytes.getInt(4) == VERSION
                && bytes.getLong(META) == fnv
                && pageSize >= MIN_PAGE
                && pageSize <= MAX_PAGE;
        return isValid ? new Meta(pageSize, bytes.getLong(16), bytes.getLong(40), bytes.getLong(48)) : null;
    }

    private Page page(long id) throws IOException {
        if (id < 2 || id >= meta.pages) {
            throw new Damage(file, "it refers to page " + Long.toUnsignedString(id) + " of " + meta.pages);
        }
        long offset = id * meta.pageSize;
        ByteBuffer first = bytes(offset, meta.pageSize);
        long pages = 1 + Integer.toUnsignedLong(first.getInt(12));
        if (first.getLong(0) != id || id + pages > meta.pages) {
            throw new Damage(file, offset, "a page with an invalid header");
        }
        long length = pages * meta.pageSize;
        if (length > Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE)) {
            throw new IOException(file + " has a page of " + length + " bytes, which does not fit in memory");
        }
        return checked(pages == 1 ? first : bytes(offset, (int) length), offset);
    }

    private Page checked(ByteBuffer bytes, long offset) throws Damage {
        Page page = new Page(bytes.order(ByteOrder.LITTLE_ENDIAN), offset);
        if (bytes.limit() < HEADER
                || HEADER + page.count() * ELEMENT > bytes.limit()
                || !(page.kind() == LEAF || (page.kind() == BRANCH && page.count() > 0))) {
            throw new Damage(file, offset, "a page that is neither a branch nor a leaf");
        }
        return page;
    }

    private ByteBuffer bytes(long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw new Damage(file, offset, "the file ends within a page");
            }
        }
        return bytes.flip();
    }

    /// One pass over a tree.
    private final class Walk {
        private final Visitor visitor;
        private final BitSet seen = new BitSet();
        private final Map<Long, Page> rightEdge = new HashMap<>();
        private ByteString previous = ByteString.EMPTY;

        Walk(Visitor visitor) {
            this.visitor = visitor;
        }

        void run(Page root) throws IOException {
            // A running etcd appends, so these pages are the first that it replaces.
            Page edge = root;
            for (int depth = 0; edge.kind() == BRANCH && depth < MAX_DEPTH; depth++) {
                long id = edge.child(edge.count() - 1);
                edge = page(id);
                if (rightEdge.put(id, edge) != null) {
                    break;
                }
            }
            visit(root, 0);
        }

        private void visit(Page page, int depth) throws IOException {
            for (int i = 0; i < page.count(); i++) {
                if (page.kind() == LEAF) {
                    visitItem(page, HEADER + i * ELEMENT);
                    continue;
                }
                long id = page.child(i);
                Page early = rightEdge.get(id);
                Page child = early != null ? early : page(id);
                if (depth == MAX_DEPTH || seen.get((int) id)) {
                    throw new Damage(file, page.offset, "a cycle of pages");
                }
                seen.set((int) id);
                visit(child, depth + 1);
            }
        }

        private void visitItem(Page page, int element) throws IOException {
            long keyAt = element + Integer.toUnsignedLong(page.bytes.getInt(element + 4));
            long valueAt = keyAt + Integer.toUnsignedLong(page.bytes.getInt(element + 8));
            long end = valueAt + Integer.toUnsignedLong(page.bytes.getInt(element + 12));
            if (end > page.bytes.limit()) {
                throw new Damage(file, page.offset + element, "an entry beyond the end of its page");
            }
            ByteString key = slice(page, keyAt, valueAt);
            if (ByteString.unsignedLexicographicalComparator().compare(key, previous) <= 0) {
                throw new Damage(file, page.offset + element, "keys out of order");
            }
            previous = key;
            try {
                visitor.visit(new Item(key, slice(page, valueAt, end), page.offset + valueAt));
            } catch (InvalidProtocolBufferException e) {
                throw new Damage(file, page.offset + valueAt, "a malformed value");
            }
        }

        private static ByteString slice(Page page, long from, long to) {
            return UnsafeByteOperations.unsafeWrap(page.bytes.slice((int) from, (int) (to - from)));
        }
    }
}
