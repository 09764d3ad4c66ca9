package io.muster.offline.etcd;

import static io.muster.member.bolt.BoltPages.BRANCH;
import static io.muster.member.bolt.BoltPages.ELEMENT;
import static io.muster.member.bolt.BoltPages.HEADER;
import static io.muster.member.bolt.BoltPages.LEAF;
import static io.muster.member.bolt.BoltPages.MAGIC;
import static io.muster.member.bolt.BoltPages.META_FIELDS;
import static io.muster.member.bolt.BoltPages.VERSION;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.common.os.HeapShare;
import io.muster.member.bolt.BoltPages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A read-only view of a bbolt file, the format of etcd's v3 store and snapshots. It reads page by page, takes no
/// lock, and checks every offset, so a damaged file gives [Damage].
///
/// A running etcd reuses pages two transactions after it replaced them. That can look like damage; see [#hasChanged].
public final class BoltFile implements Closeable {
    private static final int MIN_PAGE = 512;
    private static final int MAX_PAGE = 1 << 16;
    private static final int MAX_DEPTH = 64;
    private static final int MAX_BUCKETS = 256;
    private static final long MAX_READ = HeapShare.BBOLT_READ.bytes();

    private final Path file;
    private final FileChannel channel;
    private final Meta meta;
    private final Map<ByteString, Item> buckets = new LinkedHashMap<>();

    /// An entry of a bucket.
    ///
    /// @param offset the position of the value in the file, for [#read]
    public record Item(ByteString key, ByteString value, long offset) {}

    /// The receiver of a bucket's entries.
    @FunctionalInterface
    public interface Visitor {
        void visit(Item item) throws IOException;
    }

    /// The parser of a value.
    @FunctionalInterface
    public interface Decoder<T> {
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

        int overflow() {
            return bytes.getInt(12);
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
        new Walk(this::addBucket).run(page(meta.root));
        // bbolt creates a file with transactions 0 and 1, and etcd's first one adds buckets.
        if (buckets.isEmpty() && meta.transaction > 1) {
            throw new Damage(file, "it has no buckets");
        }
    }

    /// Opens the file at its newest transaction.
    public static BoltFile open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        try {
            return new BoltFile(file, channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /// Whether there is such a top-level bucket.
    public boolean has(String bucket) {
        return buckets.containsKey(ByteString.copyFromUtf8(bucket));
    }

    /// The names of the top-level buckets, in ascending order.
    public List<ByteString> buckets() {
        return List.copyOf(buckets.keySet());
    }

    /// Whether a bucket is missing or has no entries.
    public boolean isEmpty(String bucket) throws IOException {
        Item item = buckets.get(ByteString.copyFromUtf8(bucket));
        return item == null || root(item).count() == 0;
    }

    /// Visits the entries of a top-level bucket in ascending order. A missing bucket has none.
    public void forEach(String bucket, Visitor visitor) throws IOException {
        forEach(ByteString.copyFromUtf8(bucket), visitor);
    }

    public void forEach(ByteString bucket, Visitor visitor) throws IOException {
        Item item = buckets.get(bucket);
        if (item != null) {
            new Walk(visitor).run(root(item));
        }
    }

    /// The value of a key in a small bucket.
    public <T> Optional<T> find(String bucket, String key, Decoder<T> decoder) throws IOException {
        List<T> found = new ArrayList<>();
        forEach(bucket, item -> {
            if (item.key.equals(ByteString.copyFromUtf8(key))) {
                found.add(decoder.decode(item.value));
            }
        });
        return found.stream().findFirst();
    }

    /// The size of all pages, the free ones included.
    public long size() {
        return meta.pages * meta.pageSize;
    }

    /// Reads a value again.
    public ByteString read(long offset, int length) throws IOException {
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

    private void addBucket(Item item) throws Damage {
        // Only a bucket that fills at most a quarter of a page is stored within its value.
        if (item.value.size() < HEADER || item.key.size() + item.value.size() > meta.pageSize) {
            throw new Damage(file, item.offset, "a bucket with an invalid header");
        }
        if (buckets.size() == MAX_BUCKETS) {
            throw new Damage(file, "it has more than " + MAX_BUCKETS + " buckets");
        }
        // copied, so that the page is not held
        ByteString name = ByteString.copyFrom(item.key.toByteArray());
        buckets.put(name, new Item(name, ByteString.copyFrom(item.value.toByteArray()), item.offset));
    }

    private Page root(Item bucket) throws IOException {
        ByteBuffer value = ByteBuffer.wrap(bucket.value.toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
        long id = value.getLong(0);
        return id != 0 ? page(id) : checked(value.slice(HEADER, value.limit() - HEADER), bucket.offset + HEADER);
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
        if (offset + HEADER + META_FIELDS + Long.BYTES > channel.size()) {
            return null;
        }
        ByteBuffer bytes = bytes(offset + HEADER, META_FIELDS + Long.BYTES);
        int pageSize = bytes.getInt(8);
        boolean isValid = bytes.getInt(0) == MAGIC
                && bytes.getInt(4) == VERSION
                && bytes.getLong(META_FIELDS) == BoltPages.checksum(bytes, 0)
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
        if (first.getShort(8) != LEAF) {
            // The keys of a branch are not needed.
            length = Math.min(length, HEADER + Short.toUnsignedInt(first.getShort(10)) * ELEMENT);
        }
        if (length > MAX_READ) {
            throw new IOException(file + " has a page of " + length + " bytes at byte " + offset
                    + ", which does not fit in memory; it is damaged, or needs a larger heap");
        }
        return checked(length <= meta.pageSize ? first : bytes(offset, (int) length), offset);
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
                if (depth == MAX_DEPTH) {
                    throw new Damage(file, page.offset, "a cycle of pages");
                }
                for (int part = (int) id; part <= id + child.overflow(); part++) {
                    if (seen.get(part)) {
                        throw new Damage(file, page.offset, "a cycle of pages, or a page that is used twice");
                    }
                    seen.set(part);
                }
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
