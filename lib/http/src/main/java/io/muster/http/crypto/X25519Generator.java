package io.muster.http.crypto;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyPairGeneratorSpi;
import java.security.Provider;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;

/// Conscrypt's X25519 key generator in the form that the JDK's TLS needs: it accepts the curve's name, and its public
/// keys are `XECPublicKey`s.
final class X25519Generator extends KeyPairGeneratorSpi {
    private final Provider conscrypt;

    X25519Generator(Provider conscrypt) {
        this.conscrypt = conscrypt;
    }

    @Override
    public void initialize(int bits, SecureRandom random) {
        throw new InvalidParameterException("the curve must be named");
    }

    @Override
    public void initialize(AlgorithmParameterSpec curve, SecureRandom random)
            throws InvalidAlgorithmParameterException {
        if (!(curve instanceof NamedParameterSpec named && named.getName().equalsIgnoreCase("X25519"))) {
            throw new InvalidAlgorithmParameterException("the curve must be X25519");
        }
    }

    @Override
    public KeyPair generateKeyPair() {
        try {
            KeyPair pair = KeyPairGenerator.getInstance("XDH", conscrypt).generateKeyPair();
            var encoded = new X509EncodedKeySpec(pair.getPublic().getEncoded());
            return new KeyPair(KeyFactory.getInstance("XDH").generatePublic(encoded), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new ProviderException(e);
        }
    }
}
