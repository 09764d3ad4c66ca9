package io.muster.common.tls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/// The conversion of private keys to PKCS #8 from the older forms that openssl and cfssl wrote. PKCS #8 also
/// names the kind of the key. Source: RFC 5958, section 2.
final class OlderKeys {
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] ELLIPTIC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final int CURVE = 0xa0;

    private OlderKeys() {}

    /// An RSA key in PKCS #1, the block `RSA PRIVATE KEY`.
    static byte[] ofPkcs1(byte[] key) {
        return Der.sequence(VERSION, RSA, Der.element(Der.OCTETS, key));
    }

    /// An RSA public key in PKCS #1, the block `RSA PUBLIC KEY`, as X.509 encodes it.
    static byte[] ofPublicPkcs1(byte[] key) {
        return Der.sequence(RSA, Der.element(Der.BITS, new byte[1], key));
    }

    /// A key on an elliptic curve in SEC 1, the block `EC PRIVATE KEY`.
    ///
    /// @throws IllegalArgumentException when it does not name its curve
    static byte[] ofSec1(byte[] key) {
        return Der.sequence(VERSION, Der.sequence(ELLIPTIC, curve(key)), Der.element(Der.OCTETS, key));
    }

    // The parts are a version, the secret, the curve and the public key.
    private static byte[] curve(byte[] key) {
        ByteBuffer parts = ByteBuffer.wrap(key);
        parts.get();
        length(parts);
        while (parts.remaining() > 1) {
            int tag = parts.get() & 0xff;
            int end = length(parts) + parts.position();
            if (end > parts.limit()) {
                break;
            }
            if (tag == CURVE) {
                return Arrays.copyOfRange(key, parts.position(), end);
            }
            parts.position(end);
        }
        throw new IllegalArgumentException("it does not name its curve");
    }

    // Up to 127 in one byte; otherwise the first byte contains the number of following ones.
    private static int length(ByteBuffer in) {
        int first = in.get() & 0xff;
        int length = first < 0x80 ? first : 0;
        for (int more = first < 0x80 ? 0 : first & 0x7f; more > 0; more--) {
            length = (length << 8) | (in.get() & 0xff);
        }
        return length;
    }
}
