package io.muster.storage;

import io.muster.common.os.HeapShare;
/// The sizes of log segments in bytes. Each new segment is twice as large as the one before, up to the
/// largest size. So a small keyspace needs little space.

public record SegmentSizes(int first, int largest) {
    public static final SegmentSizes DEFAULT = new SegmentSizes(1 << 20, largestForHeap());

    public SegmentSizes {
        if (first < 4096 || largest < first) {
            throw new IllegalArgumentException("segment sizes from " + first + " to " + largest + " bytes are invalid");
        }
    }

    private static int largestForHeap() {
        return Math.toIntExact(HeapShare.WAL_SEGMENT.bytes());
    }

    int after(long size) {
        return Math.clamp(size * 2, first, largest);
    }
}
