package io.muster.api.v3.auth;

import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.SignatureGenerationException;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import com.auth0.jwt.interfaces.DecodedJWT;
import io.muster.common.tls.SigningKeys;
import io.muster.common.tls.UnusableTls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A JWT signing method with its keys.
///
/// @param signs false with only a public key
public record JwtKeys(Algorithm algorithm, boolean signs) {
    /// @throws IllegalArgumentException with the reason and the remedy
    static JwtKeys read(String method, @Nullable Path publicFile, @Nullable Path privateFile) {
        if (!method.matches("(RS|PS|ES|HS)(256|384|512)|EdDSA")) {
            throw new IllegalArgumentException("sign-method=" + method
                    + " is unknown; use EdDSA, or RS, PS, ES or HS followed by 256, 384 or 512");
        }
        try {
            if (method.startsWith("HS")) {
                return new JwtKeys(hmac(method, privateFile), true);
            }
            if (publicFile == null && privateFile == null) {
                throw new IllegalArgumentException(
                        "no key is given; add priv-key=FILE, or pub-key=FILE to only verify");
            }
            SigningKeys keys = SigningKeys.read(publicFile, privateFile);
            JwtKeys read = new JwtKeys(asymmetric(method, keys), keys.privateKey() != null);
            if (read.signs) {
                var _ = read.algorithm.sign(new byte[1]);
            }
            return read;
        } catch (UnusableTls e) {
            throw new IllegalArgumentException(e.line(), e);
        } catch (SignatureGenerationException e) {
            throw new IllegalArgumentException("the key is too short for sign-method=" + method + "; use another", e);
        }
    }

    private static Algorithm hmac(String method, @Nullable Path file) throws UnusableTls {
        byte[] secret = file == null ? new byte[0] : SigningKeys.secret(file);
        if (secret.length == 0) {
            throw new IllegalArgumentException(
                    "sign-method=" + method + " has no secret; name a file that holds one with priv-key");
        }
        return switch (method) {
            case "HS256" -> Algorithm.HMAC256(secret);
            case "HS384" -> Algorithm.HMAC384(secret);
            default -> Algorithm.HMAC512(secret);
        };
    }

    private static Algorithm asymmetric(String method, SigningKeys keys) {
        Algorithm algorithm =
                switch (keys.publicKey()) {
                    case RSAPublicKey key -> rsa(method, key, (RSAPrivateKey) keys.privateKey());
                    case ECPublicKey key -> elliptic(key, (ECPrivateKey) keys.privateKey());
                    case EdECPublicKey _ -> new Edwards(keys);
                    default -> throw new IllegalArgumentException("the key is not an RSA, EC or Ed25519 key");
                };
        if (!algorithm.getName().equals(method)) {
            throw new IllegalArgumentException("the key does not suit sign-method=" + method
                    + "; use another key, or sign-method=" + algorithm.getName());
        }
        return algorithm;
    }

    private static Algorithm rsa(String method, RSAPublicKey key, @Nullable RSAPrivateKey secret) {
        return switch (method) {
            case "PS256" -> Algorithm.RSA256PSS(key, secret);
            case "PS384" -> Algorithm.RSA384PSS(key, secret);
            case "PS512" -> Algorithm.RSA512PSS(key, secret);
            case "RS384" -> Algorithm.RSA384(key, secret);
            case "RS512" -> Algorithm.RSA512(key, secret);
            default -> Algorithm.RSA256(key, secret);
        };
    }

    private static Algorithm elliptic(ECPublicKey key, @Nullable ECPrivateKey secret) {
        return switch (key.getParams().getCurve().getField().getFieldSize()) {
            case 256 -> Algorithm.ECDSA256(key, secret);
            case 384 -> Algorithm.ECDSA384(key, secret);
            default -> Algorithm.ECDSA512(key, secret);
        };
    }

    /// The JDK's EdDSA, which the JWT library does not offer.
    private static final class Edwards extends Algorithm {
        private final SigningKeys keys;

        Edwards(SigningKeys keys) {
            super("EdDSA", "EdDSA");
            this.keys = keys;
        }

        @Override
        public byte[] sign(byte[] content) {
            try {
                Signature signature = Signature.getInstance(getName());
                signature.initSign(keys.privateKey());
                signature.update(content);
                return signature.sign();
            } catch (GeneralSecurityException e) {
                throw new SignatureGenerationException(this, e);
            }
        }

        @Override
        public void verify(DecodedJWT token) {
            try {
                Signature signature = Signature.getInstance(getName());
                signature.initVerify(keys.publicKey());
                signature.update((token.getHeader() + "." + token.getPayload()).getBytes(StandardCharsets.UTF_8));
                if (!signature.verify(Base64.getUrlDecoder().decode(token.getSignature()))) {
                    throw new SignatureVerificationException(this);
                }
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new SignatureVerificationException(this, e);
            }
        }
    }
}
