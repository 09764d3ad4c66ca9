package io.muster.http.crypto;

import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.KeyAgreement;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import javax.crypto.ShortBufferException;
import org.jspecify.annotations.Nullable;

/// Conscrypt's X25519 key agreement, extended to the JDK's public keys. It rejects the JDK's private keys.
final class X25519Agreement extends KeyAgreementSpi {
    private final KeyAgreement agreement;
    private final KeyFactory keys;

    X25519Agreement(Provider conscrypt) throws NoSuchAlgorithmException {
        this.agreement = KeyAgreement.getInstance("XDH", conscrypt);
        this.keys = KeyFactory.getInstance("XDH", conscrypt);
    }

    @Override
    protected void engineInit(Key key, SecureRandom random) throws InvalidKeyException {
        agreement.init(key, random);
    }

    @Override
    protected void engineInit(Key key, AlgorithmParameterSpec parameters, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        agreement.init(key, parameters, random);
    }

    @Override
    protected @Nullable Key engineDoPhase(Key key, boolean last) throws InvalidKeyException {
        return agreement.doPhase(keys.translateKey(key), last);
    }

    @Override
    protected byte[] engineGenerateSecret() {
        return agreement.generateSecret();
    }

    @Override
    protected int engineGenerateSecret(byte[] secret, int offset) throws ShortBufferException {
        return agreement.generateSecret(secret, offset);
    }

    @Override
    protected SecretKey engineGenerateSecret(String algorithm) throws NoSuchAlgorithmException, InvalidKeyException {
        return agreement.generateSecret(algorithm);
    }
}
