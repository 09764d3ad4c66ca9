package io.muster.bench.watch;

/// The last eight bytes of a response as one number. They are enough to recognize its end, however the reads are
/// split.
final class ResponseTail {
    /// The end of a response's head.
    static final long HEAD_END = of("\r\n\r\n");

    static final long HEAD_END_MASK = mask(4);

    private ResponseTail() {}

    static long plus(long tail, byte read) {
        return (tail << 8) | (read & 0xff);
    }

    static long of(String ascii) {
        return ascii.chars().asLongStream().reduce(0, (tail, c) -> plus(tail, (byte) c));
    }

    static long mask(int bytes) {
        return (1L << (8 * bytes)) - 1;
    }
}
