package io.muster.keyspace.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/// The digest of a [Tree]: a Merkle tree in which a directory holds the sum of its entries' digests. A write subtracts
/// one term and adds one at each level, so its cost does not depend on the size of the tree, and the result does not
/// depend on the order of writes. It detects faults, not forgery.
///
/// Members of different releases compare these values. Any change needs a new `StoreDigest.FORMAT`.
public final class TreeDigest {
    // Large values are converted in pieces that stay in the processor's cache.
    private static final int PIECE = 8192;
    private static final byte[] REPLACEMENT = "\uFFFD".getBytes(UTF_8);

    private TreeDigest() {}

    /// The digest of a node and everything below it, in constant time.
    public static long of(Tree node) {
        long digest =
                switch (node) {
                    case Tree.File file -> combine(1, file.checksum());
                    case Tree.Directory directory -> combine(2, directory.sum());
                };
        Instant expiration = node.expiration();
        if (expiration != null) {
            digest = combine(combine(digest, expiration.getEpochSecond()), expiration.getNano());
        }
        return combine(combine(digest, node.modifiedIndex()), node.createdIndex());
    }

    /// Extends a digest by a value. The constants are those of SplitMix64.
    public static long combine(long digest, long value) {
        long mixed = (digest + 1) * 0x9E3779B97F4A7C15L + value;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /// Reads the whole tree, and tells whether any content contradicts the recorded digests.
    ///
    /// @param cancelled ends the scan early, with the result false
    public static boolean isDamaged(Tree.Directory root, BooleanSupplier cancelled) {
        Deque<Tree.Directory> open = new ArrayDeque<>();
        open.push(root);
        while (!open.isEmpty()) {
            Tree.Directory directory = open.pop();
            long sum = 0;
            for (Map.Entry<String, Tree> child : directory.children().entrySet()) {
                if (cancelled.getAsBoolean()) {
                    return false;
                }
                if (child.getValue() instanceof Tree.Directory below) {
                    open.push(below);
                } else if (child.getValue() instanceof Tree.File file && file.checksum() != checksum(file.value())) {
                    return true;
                }
                sum += term(checksum(child.getKey()), child.getValue());
            }
            if (sum != directory.sum()) {
                return true;
            }
        }
        return false;
    }

    static long sum(Map<String, Tree> children) {
        long sum = 0;
        for (Map.Entry<String, Tree> child : children.entrySet()) {
            sum += term(checksum(child.getKey()), child.getValue());
        }
        return sum;
    }

    /// A child's share of its directory's sum.
    static long term(int nameChecksum, Tree child) {
        return combine(of(child), nameChecksum);
    }

    /// The CRC32C of a text's stored bytes, so that it is the same after a trip through the log or a snapshot.
    static int checksum(String text) {
        CRC32C crc = new CRC32C();
        for (int start = 0; start < text.length(); ) {
            int end = Math.min(text.length(), start + PIECE);
            if (end < text.length() && Character.isSurrogatePair(text.charAt(end - 1), text.charAt(end))) {
                end++;
            }
            String piece = text.substring(start, end);
            byte[] bytes = piece.getBytes(UTF_8);
            if (piece.equals(new String(bytes, UTF_8))) {
                crc.update(bytes);
            } else {
                crc.update(binary(piece));
            }
            start = end;
        }
        return (int) crc.getValue();
    }

    // A lone surrogate from U+DC80 to U+DCFF stands for a byte that is not valid UTF-8; see wire.Utf8.
    private static ByteBuffer binary(String text) {
        ByteBuffer bytes = ByteBuffer.allocate(3 * text.length());
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            if (point < 0x80 || (point >= 0xDC80 && point <= 0xDCFF)) {
                bytes.put((byte) point);
            } else if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                bytes.put(REPLACEMENT);
            } else {
                bytes.put(Character.toString(point).getBytes(UTF_8));
            }
            i += Character.charCount(point);
        }
        return bytes.flip();
    }
}
