package io.muster.common.tls;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Objects;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/// A key pair from PEM files, for signatures outside TLS.
///
/// @param privateKey null if the pair only verifies
public record SigningKeys(PublicKey publicKey, @Nullable PrivateKey privateKey) {
    /// Reads one or both files.
    public static SigningKeys read(@Nullable Path publicFile, @Nullable Path privateFile) throws UnusableTls {
        if (privateFile == null) {
            return new SigningKeys(Pem.publicKey(Objects.requireNonNull(publicFile)), null);
        }
        PrivateKey key = Pem.privateKey(privateFile);
        PublicKey publicKey = publicFile == null ? derive(key, privateFile) : Pem.publicKey(publicFile);
        if (!KeyPairCheck.belongs(publicKey, key)) {
            throw new UnusableTls("the key in " + privateFile + " does not belong to the public key in " + publicFile);
        }
        return new SigningKeys(publicKey, key);
    }

    /// Reads a shared secret, which is all bytes of the file.
    public static byte[] secret(Path file) throws UnusableTls {
        return Pem.read(file);
    }

    private static PublicKey derive(PrivateKey key, Path file) throws UnusableTls {
        try {
            return switch (key) {
                case RSAPrivateCrtKey rsa ->
                    KeyFactory.getInstance("RSA")
                            .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
                case ECPrivateKey elliptic -> derive(elliptic);
                default -> throw new GeneralSecurityException(key.getAlgorithm());
            };
        } catch (GeneralSecurityException e) {
            throw new UnusableTls(
                    "the public key of " + file + " is needed too; create it with openssl pkey -pubout", e);
        }
    }

    // The JDK has no call for this. An agreement with the curve's generator yields x, and the curve has two y for it.
    private static PublicKey derive(ECPrivateKey key) throws GeneralSecurityException {
        ECParameterSpec spec = key.getParams();
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(point(spec.getGenerator(), spec), true);
        BigInteger x = new BigInteger(1, agreement.generateSecret());
        BigInteger p = ((ECFieldFp) spec.getCurve().getField()).getP();
        BigInteger y = x.pow(3)
                .add(spec.getCurve().getA().multiply(x))
                .add(spec.getCurve().getB())
                .modPow(p.add(BigInteger.ONE).shiftRight(2), p);
        PublicKey first = point(new ECPoint(x, y), spec);
        return KeyPairCheck.belongs(first, key) ? first : point(new ECPoint(x, p.subtract(y)), spec);
    }

    private static PublicKey point(ECPoint point, ECParameterSpec spec) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(point, spec));
    }
}
