package io.muster.offline.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Base64;

/// The bytes of a JSON text in base64, up to its closing quotation mark. It decodes many at once, which the JDK's
/// own stream does not.
final class Base64Text extends InputStream {
    private static final int PIECE = 1 << 16;

    private final InputStream in;
    private byte[] decoded = {};
    private int at;
    private boolean over;

    /// @param in the text after its opening quotation mark; this may read more of it than the text
    Base64Text(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        return isAtEnd() ? -1 : decoded[at++] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (isAtEnd()) {
            return -1;
        }
        int count = Math.min(length, decoded.length - at);
        System.arraycopy(decoded, at, into, offset, count);
        at += count;
        return count;
    }

    private boolean isAtEnd() throws IOException {
        while (at == decoded.length && !over) {
            byte[] text = in.readNBytes(PIECE);
            int end = 0;
            while (end < text.length && text[end] != '"') {
                end++;
            }
            over = end < PIECE;
            try {
                decoded = Base64.getDecoder().decode(end == text.length ? text : Arrays.copyOf(text, end));
            } catch (IllegalArgumentException e) {
                throw new IOException("its store is not in base64", e);
            }
            at = 0;
        }
        return at == decoded.length;
    }
}
