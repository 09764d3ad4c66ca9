package io.muster.common.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemAuthoritiesTest {
    @TempDir
    private Path directory;

    private final TestAuthority company = new TestAuthority("company");
    private final TestAuthority partner = new TestAuthority("partner");

    @Test
    void fileAndDirectoriesOfTheEnvironmentCount() throws IOException {
        Path file = directory.resolve("company.pem");
        company.write(file);
        Path folder = Files.createDirectory(directory.resolve("certs"));
        partner.write(folder.resolve("partner.crt"));
        Files.writeString(folder.resolve("README"), "put certificates here");
        Path none = Files.createDirectory(directory.resolve("none"));

        assertEquals(
                Set.of(company.certificate(), partner.certificate()),
                SystemAuthorities.of(Map.of("SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", none + ":" + folder)));
        assertTrue(
                SystemAuthorities.of(Map.of("SSL_CERT_FILE", file.toString())).contains(company.certificate()));
        assertTrue(
                SystemAuthorities.of(Map.of("SSL_CERT_DIR", folder.toString())).contains(partner.certificate()));
    }

    @Test
    void whatCannotBeReadKeepsNoOtherOut() throws IOException {
        Path file = directory.resolve("bundle.pem");
        company.write(file);
        Files.writeString(
                file,
                "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n# company\n" + Files.readString(file));

        assertEquals(
                Set.of(company.certificate()),
                SystemAuthorities.of(Map.of("SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", "/no/such/directory")));
    }
}
