package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECFieldFp;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.HKDFParameterSpec;

/// Derives a P-256 key pair from a cluster secret. The result must never change: it is the cluster's identity.
final class KeyDerivation {
    private static final byte[] SALT = "muster-cluster-secret-v1".getBytes(StandardCharsets.US_ASCII);
    private static final int SEED_BYTES = 48;

    private KeyDerivation() {}

    static KeyPair derive(ClusterSecret secret, String info) {
        byte[] seed = expand(secret, info, SEED_BYTES);
        try {
            AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
            named.init(new ECGenParameterSpec("secp256r1"));
            ECParameterSpec curve = named.getParameterSpec(ECParameterSpec.class);
            // FIPS 186-5, A.2.1. A seeded KeyPairGenerator could give another key in another release.
            BigInteger scalar = new BigInteger(1, seed)
                    .mod(curve.getOrder().subtract(BigInteger.ONE))
                    .add(BigInteger.ONE);
            PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(scalar, curve));
            return new KeyPair(publicKey(key, curve), key);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime cannot derive P-256 keys", e);
        }
    }

    static byte[] expand(ClusterSecret secret, String info, int bytes) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(HKDFParameterSpec.ofExtract()
                            .addIKM(secret.key())
                            .addSalt(SALT)
                            .thenExpand(info.getBytes(StandardCharsets.US_ASCII), bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime has no HKDF", e);
        }
    }

    // The JDK has no call for this. ECDH with the generator gives x, and a signature selects one of the two y.
    private static PublicKey publicKey(PrivateKey key, ECParameterSpec curve) throws GeneralSecurityException {
        KeyFactory keys = KeyFactory.getInstance("EC");
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(keys.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)), true);
        BigInteger x = new BigInteger(1, agreement.generateSecret());
        BigInteger prime = ((ECFieldFp) curve.getCurve().getField()).getP();
        BigInteger square = x.pow(3)
                .add(curve.getCurve().getA().multiply(x))
                .add(curve.getCurve().getB());
        BigInteger root = square.modPow(prime.add(BigInteger.ONE).shiftRight(2), prime);

        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key);
        signature.update(SALT);
        byte[] signed = signature.sign();
        for (BigInteger y : List.of(root, prime.subtract(root))) {
            PublicKey candidate = keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), curve));
            signature.initVerify(candidate);
            signature.update(SALT);
            if (signature.verify(signed)) {
                return candidate;
            }
        }
        throw new GeneralSecurityException("neither point verifies the key's signature");
    }
}
