package io.muster.dist.cds;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/// A tool that makes class-data archives reproducible. Two dumps of a JVM differ in the time at which soft
/// references were last used. They also differ in two checksums that cover it: that of the region with objects,
/// and that of the header. The tool sets all three to zero. The JVM verifies checksums only with
/// `-XX:+VerifySharedSpaces`.
final class Undated {
    /// The offset of the first region, after the header's page.
    private static final int REGIONS = 4096;

    /// The offsets of the header's own checksum, and of that of the last region, which contains the objects.
    private static final Set<Integer> CHECKSUMS = Set.of(0x4, 0x138);

    private static final long LONGEST_MILLIS = 10 * 60 * 1000;

    private Undated() {}

    /// Writes the reproducible archive.
    ///
    /// @param args the earlier archive, the later one, and the path of the result
    public static void main(String[] args) throws IOException {
        byte[] undated = of(Files.readAllBytes(Path.of(args[0])), Files.readAllBytes(Path.of(args[1])));
        Files.write(Path.of(args[2]), undated);
    }

    /// The earlier archive without its times.
    ///
    /// @throws IllegalStateException when the archives differ elsewhere
    static byte[] of(byte[] earlier, byte[] later) {
        if (earlier.length != later.length) {
            throw new IllegalStateException("of " + earlier.length + " and of " + later.length + " bytes");
        }
        ByteBuffer first = ByteBuffer.wrap(earlier).order(ByteOrder.nativeOrder());
        ByteBuffer second = ByteBuffer.wrap(later).order(ByteOrder.nativeOrder());
        ByteBuffer undated = ByteBuffer.wrap(earlier.clone()).order(ByteOrder.nativeOrder());
        int at = first.mismatch(second);
        while (at >= 0) {
            int word = at < REGIONS ? Integer.BYTES : Long.BYTES;
            int start = at / word * word;
            if (at < REGIONS) {
                requireChecksum(start);
                undated.putInt(start, 0);
            } else {
                requireMoments(start, first.getLong(start), second.getLong(start));
                undated.putLong(start, 0);
            }
            first.position(start + word);
            second.position(start + word);
            int next = first.mismatch(second);
            at = next < 0 ? -1 : start + word + next;
        }
        return undated.array();
    }

    private static void requireChecksum(int at) {
        if (!CHECKSUMS.contains(at)) {
            throw new IllegalStateException("byte " + at + " of the header differs: other classes, or other code");
        }
    }

    private static void requireMoments(int at, long earlier, long later) {
        if (earlier < 0 || later <= earlier || later - earlier > LONGEST_MILLIS) {
            throw new IllegalStateException(
                    "byte " + at + " belongs to " + earlier + " and " + later + ", which are no moments of one clock");
        }
    }
}
