package io.muster.http.tls;

import io.muster.common.tls.Der;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/// A certificate of `O=etcd` that is signed with its own key, in DER. Source: RFC 5280, section 4.
///
/// The runtime can only read certificates. Its `keytool` makes them, but not for a host such as `etcd_1`.
final class OwnCertificate {
    private static final byte[] VERSION_3 = HexFormat.of().parseHex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

    /// Not an authority; for signatures and the encryption of keys; for servers and clients.
    private static final byte[] PURPOSE = HexFormat.of()
            .parseHex("300c0603551d130101ff04023000"
                    + "300e0603551d0f0101ff0404030205a0"
                    + "301d0603551d250416301406082b0601050507030106082b06010505070302");

    private static final byte[] ALTERNATIVE_NAMES = HexFormat.of().parseHex("0603551d11");
    private static final byte[] NO_UNUSED_BITS = {0};

    private static final int EXTENSIONS = 0xa3;
    private static final int HOST = 0x82;
    private static final int ADDRESS = 0x87;
    private static final int SHORT_TIME = 0x17;
    private static final int LONG_TIME = 0x18;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private OwnCertificate() {}

    /// @param keys on an elliptic curve
    /// @param hosts the names and addresses that it is valid for
    static byte[] of(KeyPair keys, List<String> hosts, Instant from, Instant until) throws GeneralSecurityException {
        byte[] name = new X500Principal("O=etcd").getEncoded();
        byte[] names = Der.sequence(hosts.stream().map(OwnCertificate::name).toArray(byte[][]::new));
        byte[] content = Der.sequence(
                VERSION_3,
                Der.element(Der.INTEGER, new BigInteger(127, new SecureRandom()).toByteArray()),
                ECDSA_WITH_SHA256,
                name,
                Der.sequence(time(from), time(until)),
                name,
                keys.getPublic().getEncoded(),
                Der.element(
                        EXTENSIONS,
                        Der.sequence(PURPOSE, Der.sequence(ALTERNATIVE_NAMES, Der.element(Der.OCTETS, names)))));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        return Der.sequence(content, ECDSA_WITH_SHA256, Der.element(Der.BITS, NO_UNUSED_BITS, signature.sign()));
    }

    private static byte[] name(String host) {
        try {
            return Der.element(ADDRESS, InetAddress.ofLiteral(host).getAddress());
        } catch (IllegalArgumentException e) {
            return Der.element(HOST, host.getBytes(StandardCharsets.US_ASCII));
        }
    }

    // The standard wants years of two digits until 2049.
    private static byte[] time(Instant moment) {
        String digits = TIME.format(moment);
        return digits.compareTo("2050") < 0
                ? Der.element(SHORT_TIME, digits.substring(2).getBytes(StandardCharsets.US_ASCII))
                : Der.element(LONG_TIME, digits.getBytes(StandardCharsets.US_ASCII));
    }
}
