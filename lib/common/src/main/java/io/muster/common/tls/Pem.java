package io.muster.common.tls;

import io.muster.common.os.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// The reader of PEM files as openssl, cfssl and certbot write them. One file may contain both a certificate
/// and its key.
public final class Pem {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private Pem() {}

    /// All certificates of a file in their order, at least one.
    public static List<X509Certificate> certificates(Path file) throws UnusableTls {
        byte[] content = read(file);
        List<PemBlock> blocks = PemBlock.of(content);
        List<X509Certificate> found = new ArrayList<>();
        try {
            if (blocks.isEmpty()) {
                // the binary form, or no certificate
                addAll(content, found);
            }
            for (PemBlock block : blocks) {
                if (block.label().endsWith("CERTIFICATE")) {
                    found.add(certificate(block));
                } else if (block.label().equals("PKCS7")) {
                    addAll(block.content(), found);
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new UnusableTls("the certificates in " + file + " cannot be read: " + Reason.of(e), e);
        }
        if (found.isEmpty()) {
            throw new UnusableTls(file + " holds no certificate: it must have a block that starts with"
                    + " -----BEGIN CERTIFICATE-----");
        }
        return found;
    }

    /// The certificate of a block.
    ///
    /// @throws IllegalArgumentException when the block is incomplete
    static X509Certificate certificate(PemBlock block) throws CertificateException {
        return certificate(block.content());
    }

    /// Decodes one certificate, in DER or PEM.
    public static X509Certificate certificate(byte[] encoded) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    public static byte[] der(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateException e) {
            throw new IllegalStateException("a decoded certificate has no encoding", e);
        }
    }

    public static String text(X509Certificate certificate) {
        return text("CERTIFICATE", der(certificate));
    }

    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    private static String text(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    private static void addAll(byte[] content, List<X509Certificate> found) throws CertificateException {
        CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(content))
                .forEach(certificate -> found.add((X509Certificate) certificate));
    }

    /// The private key of a file: RSA, EC or Ed25519, in PKCS #8 or in the older forms of the first two.
    public static PrivateKey privateKey(Path file) throws UnusableTls {
        for (PemBlock block : PemBlock.of(read(file))) {
            if (!block.label().endsWith("PRIVATE KEY")) {
                continue;
            }
            if (block.isEncrypted()) {
                throw new UnusableTls("the key in " + file + " is encrypted; store it without a password:"
                        + " openssl pkey -in " + file);
            }
            try {
                return key(
                        switch (block.label()) {
                            case "RSA PRIVATE KEY" -> OlderKeys.ofPkcs1(block.content());
                            case "EC PRIVATE KEY" -> OlderKeys.ofSec1(block.content());
                            default -> block.content();
                        });
            } catch (GeneralSecurityException | RuntimeException e) {
                throw new UnusableTls("the key in " + file + " cannot be read: " + Reason.of(e), e);
            }
        }
        throw new UnusableTls(file + " holds no private key: it must have a block such as -----BEGIN PRIVATE KEY-----");
    }

    /// The public key of a file, or of its first certificate.
    static PublicKey publicKey(Path file) throws UnusableTls {
        for (PemBlock block : PemBlock.of(read(file))) {
            try {
                if (block.label().endsWith("CERTIFICATE")) {
                    return certificate(block).getPublicKey();
                }
                if (block.label().endsWith("PUBLIC KEY")) {
                    var spec = new X509EncodedKeySpec(
                            block.label().startsWith("RSA")
                                    ? OlderKeys.ofPublicPkcs1(block.content())
                                    : block.content());
                    return key(factory -> factory.generatePublic(spec));
                }
            } catch (GeneralSecurityException | RuntimeException e) {
                throw new UnusableTls("the key in " + file + " cannot be read: " + Reason.of(e), e);
            }
        }
        throw new UnusableTls(file + " holds no public key: it must have a block such as -----BEGIN PUBLIC KEY-----");
    }

    private interface KeyDecoder<K> {
        K decode(KeyFactory factory) throws InvalidKeySpecException;
    }

    private static PrivateKey key(byte[] pkcs8) throws GeneralSecurityException {
        return key(factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
    }

    private static <K> K key(KeyDecoder<K> decoder) throws GeneralSecurityException {
        InvalidKeySpecException refusal =
                new InvalidKeySpecException("it is damaged, or not an RSA, EC or Ed25519 key");
        for (String algorithm : ALGORITHMS) {
            try {
                return decoder.decode(KeyFactory.getInstance(algorithm));
            } catch (InvalidKeySpecException e) {
                // wrong kind of key; try the next one
                refusal.addSuppressed(e);
            }
        }
        throw refusal;
    }

    public static byte[] read(Path file) throws UnusableTls {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new UnusableTls("there is no file " + file, e);
        } catch (AccessDeniedException e) {
            throw new UnusableTls(file + " may not be read by this user", e);
        } catch (IOException e) {
            throw new UnusableTls(file + " cannot be read: " + Reason.of(e), e);
        }
    }
}
