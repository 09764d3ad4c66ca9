package io.muster.common.tls;

import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/// The content of an X.509 certificate before it is signed. Source: RFC 5280, section 4.
///
/// The runtime can only read certificates. Its `keytool` makes them, but not for a host such as `etcd_1`.
///
/// @param hosts the names and addresses that it is valid for
public record CertificateTemplate(
        X500Principal subject,
        PublicKey key,
        Purpose purpose,
        List<String> hosts,
        BigInteger serial,
        Instant from,
        Instant until) {
    private static final byte[] VERSION_3 = HexFormat.of().parseHex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final String ALTERNATIVE_NAMES = "0603551d11";
    private static final String SUBJECT_KEY_ID = "0603551d0e";
    private static final String AUTHORITY_KEY_ID = "0603551d23";
    private static final byte[] NO_UNUSED_BITS = {0};
    private static final int EXTENSIONS = 0xa3;
    private static final int KEY_ID = 0x80;
    private static final int HOST = 0x82;
    private static final int ADDRESS = 0x87;
    private static final int SHORT_TIME = 0x17;
    private static final int LONG_TIME = 0x18;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /// Critical basic constraints and key usage: no CA, digital signatures only.
    private static final String LEAF = "300c0603551d130101ff04023000" + "300e0603551d0f0101ff040403020780";

    /// What a certificate may be used for.
    public enum Purpose {
        /// Signs certificates, with a path length of 0.
        CA("30120603551d130101ff040830060101ff020100" + "300e0603551d0f0101ff040403020106"),
        SERVER(LEAF + "30130603551d25040c300a06082b06010505070301"),
        CLIENT(LEAF + "30130603551d25040c300a06082b06010505070302"),
        SERVER_AND_CLIENT(LEAF + "301d0603551d250416301406082b0601050507030106082b06010505070302");

        private final String extensions;

        Purpose(String extensions) {
            this.extensions = extensions;
        }
    }

    /// A random key pair on the curve P-256.
    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime has no P-256", e);
        }
    }

    public static BigInteger randomSerial() {
        return new BigInteger(127, new SecureRandom());
    }

    /// Signs the certificate with keys on an elliptic curve.
    public X509Certificate sign(X500Principal issuer, KeyPair keys) {
        byte[] names =
                Der.sequence(hosts.stream().map(CertificateTemplate::name).toArray(byte[][]::new));
        byte[] extensions = Der.sequence(
                HexFormat.of().parseHex(purpose.extensions),
                extension(SUBJECT_KEY_ID, Der.element(Der.OCTETS, keyId(key))),
                extension(AUTHORITY_KEY_ID, Der.sequence(Der.element(KEY_ID, keyId(keys.getPublic())))),
                hosts.isEmpty() ? new byte[0] : extension(ALTERNATIVE_NAMES, names));
        byte[] content = Der.sequence(
                VERSION_3,
                Der.element(Der.INTEGER, serial.toByteArray()),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                Der.sequence(time(from), time(until)),
                subject.getEncoded(),
                key.getEncoded(),
                Der.element(EXTENSIONS, extensions));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(content);
            return Pem.certificate(
                    Der.sequence(content, ECDSA_WITH_SHA256, Der.element(Der.BITS, NO_UNUSED_BITS, signature.sign())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign a certificate for " + subject, e);
        }
    }

    private static byte[] extension(String id, byte[] value) {
        return Der.sequence(HexFormat.of().parseHex(id), Der.element(Der.OCTETS, value));
    }

    private static byte[] keyId(PublicKey key) {
        return Arrays.copyOf(Digests.sha256().digest(key.getEncoded()), 20);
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
