package io.muster.member.bolt;

import java.nio.ByteBuffer;

/// The layout of bbolt's pages. Numbers are little-endian.
public final class BoltPages {
    public static final int MAGIC = 0xED0CDAED;
    public static final int VERSION = 2;

    /// The size of a page's header: ID, kind, number of elements, number of overflow pages.
    public static final int HEADER = 16;

    public static final int ELEMENT = 16;

    /// The size of a meta page's fields before their checksum.
    public static final int META_FIELDS = 56;

    // The kinds of pages.
    public static final int BRANCH = 1;
    public static final int LEAF = 2;
    public static final int META = 4;

    /// The flag of a leaf element whose value is a bucket.
    public static final int BUCKET = 1;

    private BoltPages() {}

    /// FNV-1a of the meta fields that start at `offset`.
    public static long checksum(ByteBuffer bytes, int offset) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < META_FIELDS; i++) {
            hash = (hash ^ Byte.toUnsignedInt(bytes.get(offset + i))) * 0x100000001b3L;
        }
        return hash;
    }
}
