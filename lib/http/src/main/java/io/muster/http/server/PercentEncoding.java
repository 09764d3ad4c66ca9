package io.muster.http.server;

import io.muster.common.bytes.Utf8;

/// Percent encoding as Go's `net/url` decodes it: any byte may be encoded, and bytes that are not UTF-8 stay
/// distinguishable.
public final class PercentEncoding {
    private PercentEncoding() {}

    /// The failure to decode an escape sequence. The message is the one of etcd.
    public static final class MalformedEscape extends Exception {
        private static final long serialVersionUID = 1L;

        MalformedEscape(String escape) {
            super("invalid URL escape \"" + escape + "\"");
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }
    }

    /// Decodes a path, in which a plus sign stays a plus sign.
    public static String decodePath(String text) throws MalformedEscape {
        return text.indexOf('%') < 0 ? text : decode(text, false);
    }

    /// Decodes a name or value of a form, in which a plus sign means a space.
    public static String decodeField(String text) throws MalformedEscape {
        return text.indexOf('%') < 0 && text.indexOf('+') < 0 ? text : decode(text, true);
    }

    private static String decode(String text, boolean plusIsBlank) throws MalformedEscape {
        byte[] in = Utf8.encode(text);
        // Decoded in place, because a large value is in memory several times already.
        int size = 0;
        for (int i = 0; i < in.length; i++) {
            byte b = in[i];
            if (b == '%') {
                if (i + 2 >= in.length || digit(in[i + 1]) < 0 || digit(in[i + 2]) < 0) {
                    throw new MalformedEscape(Utf8.decode(in, i, Math.min(3, in.length - i)));
                }
                in[size++] = (byte) (digit(in[i + 1]) << 4 | digit(in[i + 2]));
                i += 2;
            } else {
                in[size++] = plusIsBlank && b == '+' ? (byte) ' ' : b;
            }
        }
        return Utf8.decode(in, 0, size);
    }

    private static int digit(byte b) {
        return Character.digit(b, 16);
    }
}
