package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.http.crypto.NativeProvider;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPublicKeySpec;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In this module, because only the distribution depends on Conscrypt.
class NativeProviderTest {
    private static final String NATIVE = "MusterNative";
    private static final String JDK = "SunEC";

    @BeforeEach
    void install() {
        NativeProvider.install();
    }

    @AfterEach
    void remove() {
        Security.removeProvider(NATIVE);
    }

    @ParameterizedTest
    @CsvSource({
        "XDH, XDH, X25519, MusterNative",
        "XDH, XDH, X448, SunEC",
        "EC, ECDH, secp256r1, MusterNative",
        "EC, ECDH, secp384r1, MusterNative",
        "EC, ECDH, secp521r1, MusterNative"
    })
    void agreesWithTheJdk(String keys, String algorithm, String curve, String provider) throws Exception {
        KeyPair own = generate(KeyPairGenerator.getInstance(keys), curve);
        KeyPair other = generate(KeyPairGenerator.getInstance(keys, JDK), curve);
        KeyAgreement ours = KeyAgreement.getInstance(algorithm);

        assertArrayEquals(
                secret(KeyAgreement.getInstance(algorithm, JDK), other, own.getPublic()),
                secret(ours, own, other.getPublic()));
        assertEquals(provider, ours.getProvider().getName());
    }

    @Test
    void keyFromBeforeTheInstallationStillWorks() throws Exception {
        KeyPair earlier = generate(KeyPairGenerator.getInstance("XDH", JDK), "X25519");
        KeyPair later = generate(KeyPairGenerator.getInstance("XDH"), "X25519");

        assertArrayEquals(
                secret(KeyAgreement.getInstance("XDH"), later, earlier.getPublic()),
                secret(KeyAgreement.getInstance("XDH"), earlier, later.getPublic()));
    }

    @Test
    void rejectsPointOfSmallOrder() throws Exception {
        KeyPair own = generate(KeyPairGenerator.getInstance("XDH"), "X25519");
        PublicKey weak = KeyFactory.getInstance("XDH")
                .generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BigInteger.ONE));

        assertThrows(InvalidKeyException.class, () -> secret(KeyAgreement.getInstance("XDH"), own, weak));
    }

    @Test
    void rejectsPointOffTheCurve() throws Exception {
        KeyPair own = generate(KeyPairGenerator.getInstance("EC"), "secp256r1");
        PublicKey invalid = KeyFactory.getInstance("EC")
                .generatePublic(new ECPublicKeySpec(
                        new ECPoint(BigInteger.ONE, BigInteger.TWO), ((ECPublicKey) own.getPublic()).getParams()));

        assertThrows(InvalidKeyException.class, () -> secret(KeyAgreement.getInstance("ECDH"), own, invalid));
    }

    @ParameterizedTest
    @CsvSource({"SHA256withECDSA, secp256r1", "SHA384withECDSA, secp384r1", "SHA512withECDSA, secp521r1"})
    void signaturesInteroperateWithTheJdk(String algorithm, String curve) throws Exception {
        KeyPair keys = generate(KeyPairGenerator.getInstance("EC", JDK), curve);
        Signature ours = Signature.getInstance(algorithm);
        Signature jdk = Signature.getInstance(algorithm, JDK);

        assertTrue(verifies(ours, jdk, keys, 1));
        assertTrue(verifies(jdk, ours, keys, 1));
        assertFalse(verifies(jdk, ours, keys, 2));
        assertEquals(NATIVE, ours.getProvider().getName());
    }

    @Test
    void operatorsProviderKeepsItsPriority() {
        remove();
        Provider first = new Provider("Operator", "1", "") {};
        Security.insertProviderAt(first, 1);
        try {
            NativeProvider.install();

            assertEquals(first.getName(), Security.getProviders()[0].getName());
        } finally {
            Security.removeProvider(first.getName());
        }
    }

    @Test
    void propertyTurnsItOff() {
        remove();
        System.setProperty("muster.nativeCrypto", "false");
        try {
            NativeProvider.install();

            assertNull(Security.getProvider(NATIVE));
        } finally {
            System.clearProperty("muster.nativeCrypto");
        }
    }

    private static KeyPair generate(KeyPairGenerator generator, String curve) throws GeneralSecurityException {
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    private static byte[] secret(KeyAgreement agreement, KeyPair own, PublicKey other) throws InvalidKeyException {
        agreement.init(own.getPrivate());
        agreement.doPhase(other, true);
        return agreement.generateSecret();
    }

    // The signed message is the byte 1.
    private static boolean verifies(Signature signer, Signature verifier, KeyPair keys, int received)
            throws GeneralSecurityException {
        signer.initSign(keys.getPrivate());
        signer.update((byte) 1);
        verifier.initVerify(keys.getPublic());
        verifier.update((byte) received);
        return verifier.verify(signer.sign());
    }
}
