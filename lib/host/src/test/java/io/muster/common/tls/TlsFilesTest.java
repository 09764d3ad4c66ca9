package io.muster.common.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.TestAuthority;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {
    @TempDir
    private Path directory;

    private final TestAuthority authority = new TestAuthority("test authority");
    private Path certificate;
    private Path key;
    private Path authorities;

    @BeforeEach
    void names() {
        certificate = directory.resolve("server.crt");
        key = directory.resolve("server.key");
        authorities = directory.resolve("ca.crt");
    }

    @Test
    void everyCommonFormOfAKeyIsRead() {
        for (String algorithm : List.of("RSA", "EC", "Ed25519")) {
            TestAuthority.Identity identity = authority.issue("server", algorithm);
            for (boolean pkcs8 : new boolean[] {true, false}) {
                identity.write(certificate, key, pkcs8);
                assertDoesNotThrow(() -> files().context(), algorithm + " pkcs8=" + pkcs8);
            }
        }
    }

    /// As haproxy has it, and as editors on Windows save it.
    @Test
    void certificateAndKeyMayShareAFileWhateverSavedIt() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
            authority.issue("server", "EC").write(certificate, key, false);
            String both = "\uFEFF" + Files.readString(key) + Files.readString(certificate);
            Files.writeString(certificate, both.replace("\n", "\r\n"), charset);
            assertDoesNotThrow(() -> new TlsFiles(certificate, certificate, authorities()).context());
        }
    }

    /// As openssl writes keys on a curve, and certificates and keys from a PKCS #12 file.
    @Test
    void whatStandsBeforeAKeyIsSkipped() throws IOException {
        authority.issue("server", "EC").write(certificate, key, false);
        Files.writeString(key, """
                Bag Attributes
                    friendlyName: server
                -----BEGIN EC PARAMETERS-----
                BggqhkjOPQMBBw==
                -----END EC PARAMETERS-----
                """ + Files.readString(key));

        assertDoesNotThrow(() -> files().context());
    }

    @Test
    void keyOfAnotherCertificateIsNamedWithIt() {
        authority.issue("server-a", "EC").write(certificate, directory.resolve("other.key"), true);
        authority.issue("server-b", "EC").write(directory.resolve("other.crt"), key, true);

        assertEquals(
                "the key in " + key + " does not belong to the certificate of CN=server-a in " + certificate,
                refusal());
    }

    @Test
    void missingAndForeignFilesAreNamed() throws IOException {
        authority.issue("server", "EC").write(certificate, key, true);
        Files.delete(key);
        assertEquals("there is no file " + key, refusal());

        Files.copy(certificate, key);
        assertTrue(refusal().startsWith(key + " holds no private key"), refusal());

        Files.writeString(certificate, "");
        assertTrue(refusal().startsWith(certificate + " holds no certificate"), refusal());

        Files.writeString(certificate, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
        assertTrue(refusal().startsWith("the certificates in " + certificate + " cannot be read"), refusal());
    }

    @Test
    void encryptedKeyComesWithItsRemedy() throws IOException {
        authority.issue("server", "EC").write(certificate, key, true);
        Files.writeString(key, """
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MBMwDQYJKoZIhvcNAQUNBQAEAgAA
                -----END ENCRYPTED PRIVATE KEY-----
                """);

        assertTrue(refusal().startsWith("the key in " + key + " is encrypted"), refusal());
        assertTrue(refusal().endsWith("openssl pkey -in " + key), refusal());
    }

    @Test
    void replacedFileMakesAnotherStamp() throws IOException {
        authority.issue("server", "EC").write(certificate, key, true);
        authority.write(authorities);
        String before = files().stamp();
        assertEquals(before, files().stamp());

        Path aside = directory.resolve("new.crt");
        Files.copy(authorities, aside);
        Files.move(aside, authorities, java.nio.file.StandardCopyOption.REPLACE_EXISTING);

        assertNotEquals(before, files().stamp());
    }

    @Test
    void correctedPermissionsMakeAnotherStamp() throws IOException {
        authority.issue("server", "EC").write(certificate, key, true);
        authority.write(authorities);
        Files.setPosixFilePermissions(key, Set.of());
        String unreadable = files().stamp();

        Files.setPosixFilePermissions(key, Set.of(PosixFilePermission.OWNER_READ));

        assertNotEquals(unreadable, files().stamp());
    }

    private TlsFiles files() {
        return new TlsFiles(certificate, key, authorities());
    }

    private @Nullable Path authorities() {
        return Files.exists(authorities) ? authorities : null;
    }

    private String refusal() {
        return assertThrows(UnusableTls.class, () -> files().context()).line();
    }
}
