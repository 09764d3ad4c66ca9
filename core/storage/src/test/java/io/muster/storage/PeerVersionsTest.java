package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerVersionsTest {
    @TempDir
    private Path member;

    @Test
    void fileIsOptionalAndIgnoredIfDamaged() throws IOException {
        assertEquals(PeerVersions.NONE, PeerVersions.read(member));

        var versions = new PeerVersions(Map.of(-2L, 4, 0xabL, 5));
        versions.save(member);
        assertEquals(versions, PeerVersions.read(member));

        Path file = member.resolve(PeerVersions.FILE);
        Files.writeString(file, Files.readString(file).replace("fffe=4", "fffe=5"));
        assertEquals(PeerVersions.NONE, PeerVersions.read(member));
    }
}
