package io.muster.common.tls;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/// The writer of DER, the binary form of keys and certificates. It consists of elements: a tag, the length of
/// the content, and the content, which may be other elements. Source: ITU-T X.690.
public final class Der {
    public static final int INTEGER = 0x02;
    public static final int BITS = 0x03;
    public static final int OCTETS = 0x04;
    private static final int SEQUENCE = 0x30;

    private Der() {}

    public static byte[] sequence(byte[]... parts) {
        return element(SEQUENCE, parts);
    }

    /// An element of less than 64 KiB.
    public static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream all = new ByteArrayOutputStream(length + 4);
        all.write(tag);
        if (length >= 0x100) {
            all.write(0x82);
            all.write(length >> 8);
        } else if (length >= 0x80) {
            all.write(0x81);
        }
        all.write(length);
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
