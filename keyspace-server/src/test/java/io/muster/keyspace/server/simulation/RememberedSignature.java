package io.muster.keyspace.server.simulation;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The JDK's Ed25519, with the same results. It skips the verification of a signature that it has made with
/// the matching private key, because that takes a third of the time of a schedule with heartbeats.
final class RememberedSignature extends SignatureSpi {
    private static final String ALGORITHM = "Ed25519";
    private static final int REMEMBERED_MAX = 10_000;
    private static final Map<Signed, Key> SIGNERS = new ConcurrentHashMap<>();
    // By private key: the public key that has verified one of its signatures.
    private static final Map<Key, Key> PAIRS = new ConcurrentHashMap<>();

    private final Signature real;
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private @Nullable Key key;

    private record Signed(ByteBuffer message, ByteBuffer signature) {}

    private RememberedSignature(Signature real) {
        this.real = real;
    }

    /// Applies to the whole JVM.
    static void install() {
        Provider jdk = Security.getProviders("Signature." + ALGORITHM)[0];
        Security.insertProviderAt(new Source(jdk), 1);
    }

    private static final class Source extends Provider {
        Source(Provider jdk) {
            super("Simulator", "1", "Ed25519 that remembers its signatures");
            putService(new Service(this, "Signature", ALGORITHM, RememberedSignature.class.getName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                    return new RememberedSignature(Signature.getInstance(ALGORITHM, jdk));
                }
            });
        }
    }

    @Override
    protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
        real.initSign(privateKey);
        key = privateKey;
        message.reset();
    }

    @Override
    protected void engineInitVerify(PublicKey publicKey) {
        key = publicKey;
        message.reset();
    }

    @Override
    protected void engineUpdate(byte value) {
        message.write(value);
    }

    @Override
    protected void engineUpdate(byte[] bytes, int offset, int length) {
        message.write(bytes, offset, length);
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
        byte[] text = takeMessage();
        real.update(text);
        byte[] signature = real.sign();
        if (SIGNERS.size() > REMEMBERED_MAX) {
            SIGNERS.clear();
            PAIRS.clear();
        }
        SIGNERS.put(new Signed(ByteBuffer.wrap(text), ByteBuffer.wrap(signature.clone())), Objects.requireNonNull(key));
        return signature;
    }

    @Override
    protected boolean engineVerify(byte[] signature) throws SignatureException {
        byte[] text = takeMessage();
        var publicKey = (PublicKey) Objects.requireNonNull(key);
        Key signer = SIGNERS.get(new Signed(ByteBuffer.wrap(text), ByteBuffer.wrap(signature)));
        if (signer != null && publicKey.equals(PAIRS.get(signer))) {
            return true;
        }
        try {
            real.initVerify(publicKey);
        } catch (InvalidKeyException e) {
            throw new SignatureException(e);
        }
        real.update(text);
        boolean valid = real.verify(signature);
        if (valid && signer != null) {
            PAIRS.put(signer, publicKey);
        }
        return valid;
    }

    private byte[] takeMessage() {
        byte[] text = message.toByteArray();
        message.reset();
        return text;
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException(name);
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
        throw new InvalidParameterException(name);
    }
}
