package io.muster.backup.format;

import io.muster.common.bytes.ByteSink;
import io.muster.common.os.Reason;
import io.muster.member.backup.BackupKey;
import io.muster.storage.SnapshotContent;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Date;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;
import org.bouncycastle.openpgp.PGPEncryptedDataGenerator;
import org.bouncycastle.openpgp.PGPEncryptedDataList;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPLiteralData;
import org.bouncycastle.openpgp.PGPLiteralDataGenerator;
import org.bouncycastle.openpgp.PGPPBEEncryptedData;
import org.bouncycastle.openpgp.jcajce.JcaPGPObjectFactory;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPDigestCalculatorProviderBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcePBEDataDecryptorFactoryBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcePBEKeyEncryptionMethodGenerator;
import org.bouncycastle.openpgp.operator.jcajce.JcePGPDataEncryptorBuilder;
import org.jspecify.annotations.Nullable;

/// Encrypts objects as OpenPGP messages with a passphrase: AES-256 with integrity protection, which every `gpg` reads.
final class OpenPgp {
    private static final int BUFFER_BYTES = 1 << 16;

    private OpenPgp() {}

    @SuppressWarnings("JavaUtilDate") // the library's API
    static void encrypt(BackupKey key, SnapshotContent content, OutputStream to) throws IOException {
        try {
            var message = new PGPEncryptedDataGenerator(
                    new JcePGPDataEncryptorBuilder(SymmetricKeyAlgorithmTags.AES_256).setWithIntegrityPacket(true));
            message.addMethod(new JcePBEKeyEncryptionMethodGenerator(
                    key.passphrase(),
                    new JcaPGPDigestCalculatorProviderBuilder().build().get(HashAlgorithmTags.SHA256)));
            var literal = new PGPLiteralDataGenerator();
            content.writeTo(literal.open(
                    message.open(to, new byte[BUFFER_BYTES]),
                    PGPLiteralData.BINARY,
                    "",
                    new Date(0),
                    new byte[BUFFER_BYTES]));
            // Not after a failure, when nothing more may be written.
            literal.close();
            message.close();
        } catch (PGPException e) {
            throw new IOException("cannot encrypt: " + Reason.of(e), e);
        }
    }

    /// The output may be used only after this has returned.
    static void decrypt(BackupKey key, String name, InputStream from, ByteSink to) throws IOException {
        Source source = new Source(from);
        try {
            var methods = (PGPEncryptedDataList)
                    new JcaPGPObjectFactory(new BufferedInputStream(source, BUFFER_BYTES)).nextObject();
            var message = (PGPPBEEncryptedData) methods.get(0);
            InputStream packets = message.getDataStream(
                    new JcePBEDataDecryptorFactoryBuilder(new JcaPGPDigestCalculatorProviderBuilder().build())
                            .build(key.passphrase()));
            Timeline.copy(((PGPLiteralData) new JcaPGPObjectFactory(packets).nextObject()).getInputStream(), to);
            if (!message.isIntegrityProtected() || !message.verify()) {
                throw new PGPException("integrity check failed");
            }
        } catch (UncheckedIOException ofOutput) {
            throw ofOutput;
        } catch (IOException | PGPException | RuntimeException e) {
            throw source.failure != null
                    ? source.failure
                    : new DamagedObject(name, "is damaged, or was encrypted with another key");
        }
    }

    /// Tells a broken download from a damaged message, which the library reports alike.
    private static final class Source extends FilterInputStream {
        @Nullable
        IOException failure;

        Source(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int offset, int count) throws IOException {
            try {
                return in.read(into, offset, count);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }
}
