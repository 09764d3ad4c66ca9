package io.muster.api.console;

import io.muster.common.bytes.Utf8;
import io.muster.common.tls.Digests;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts one secret of a session with a key that only its cookie yields, so that the sessions in the member's
/// memory reveal no password.
public final class Seal {
    private static final int TAG_BITS = 128;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;

    Seal(String sessionId) {
        key = new SecretKeySpec(Digests.sha256().digest(Utf8.encode("seal " + sessionId)), "AES");
    }

    /// Call at most once for a session, because the nonce is fixed.
    public String close(String secret) {
        return Base64.getEncoder().encodeToString(apply(Cipher.ENCRYPT_MODE, Utf8.encode(secret)));
    }

    public String open(String closed) {
        return new String(apply(Cipher.DECRYPT_MODE, Base64.getDecoder().decode(closed)), StandardCharsets.UTF_8);
    }

    private byte[] apply(int mode, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot use the seal of a session", e);
        }
    }
}
