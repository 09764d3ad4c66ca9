package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.agent.machine.Root;
import io.muster.cloudconfig.schema.SecretOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedSecretTest {
    private static final String PLACEHOLDER = "    cluster-secret: <secret>\n";

    @TempDir
    private Path directory;

    @Test
    void siblingsShareASecretAndKeepTheirCopies() throws Exception {
        String first = install("a", PLACEHOLDER);
        assertEquals(first, install("b", "coreos: {etcd2: {cluster_secret: '<secret>'}}"));

        Files.delete(directory.resolve("cluster-secret"));
        assertNotEquals(first, install("c", PLACEHOLDER));
        assertEquals(first, install("a", PLACEHOLDER));
    }

    @Test
    void commentIsNoPlaceholder() throws Exception {
        assertEquals("", install("a", "  #" + PLACEHOLDER));
    }

    @Test
    void readableSecretIsRefused() throws Exception {
        install("a", PLACEHOLDER);
        Files.setPosixFilePermissions(
                directory.resolve("cluster-secret"), PosixFilePermissions.fromString("rw-r--r--"));

        assertThrows(CommandFailed.class, () -> install("b", PLACEHOLDER));
        assertFalse(Files.exists(directory.resolve("b")));
    }

    private String install(String machine, String document) throws IOException, CommandFailed {
        Root root = Root.at(directory.resolve(machine));
        SharedSecret shared = new SharedSecret(root.folder());
        shared.replacePlaceholder(document);
        shared.install(root, new PrintWriter(Writer.nullWriter()));
        return root.read(SecretOption.FILE).orElse("");
    }
}
