package io.muster.common.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.Rotation.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotationFileTest {
    private final ClusterSecret old = ClusterSecret.generate(new SecureRandom());
    private final ClusterSecret next = ClusterSecret.generate(new SecureRandom());
    private final SecretRing both = new SecretRing(List.of(old, next));
    private final Rotation added = new Rotation(
            Stage.ADDED, both.fingerprints().getFirst(), both.fingerprints().getLast());
    private final Path path;
    private final RotationFile file;

    RotationFileTest(@TempDir Path root) throws IOException {
        path = Files.writeString(root.resolve("secret"), old.reveal());
        file = new RotationFile(new SecretFile(Files.createSymbolicLink(root.resolve("link"), path)));
    }

    @Test
    void takesTheStepsInOrderAndNeverBack() throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
        assertThrows(IOException.class, () -> take(Stage.SWAPPED));
        take(Stage.ADDED);
        Path copy = file.saveCopy(next);
        assertThrows(IOException.class, () -> take(Stage.FINISHED));
        take(Stage.SWAPPED);
        take(Stage.ADDED);
        assertThrows(IOException.class, () -> take(Stage.ABORTED));
        assertEquals(List.of(next.reveal(), old.reveal()), Files.readAllLines(path));
        assertEquals(Optional.of(next), file.newSecret());
        take(Stage.FINISHED);
        take(Stage.SWAPPED);

        assertEquals(List.of(next.reveal()), Files.readAllLines(path));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        assertFalse(Files.exists(copy));
    }

    @Test
    void refusesASecondRotationAndAnAbortedOne() throws IOException {
        take(Stage.ADDED);
        ClusterSecret rival = ClusterSecret.generate(new SecureRandom());
        var other = new Rotation(
                Stage.ADDED,
                added.from(),
                new SecretRing(List.of(rival)).fingerprints().getFirst());
        assertThrows(IOException.class, () -> file.advance(other, Optional.of(rival)));
        take(Stage.ABORTED);
        assertThrows(IOException.class, () -> take(Stage.ADDED));
        file.advance(other, Optional.of(rival));
        file.catchUp(added.at(Stage.ABORTED));
        file.catchUp(new Rotation(Stage.NONE, added.from(), added.from()));
        assertEquals(other, file.state());
    }

    @Test
    void aFingerprintAloneDoesNotMarkALineThatIsCopiedLater() throws IOException {
        assertThrows(IOException.class, () -> file.advance(added, Optional.empty()));
        Files.writeString(path, both.reveal());
        assertManual();
    }

    @Test
    void aFinishedRotationDoesNotReopenWithItsOldLine() throws IOException {
        take(Stage.ADDED);
        file.catchUp(added.at(Stage.FINISHED));
        Files.writeString(path, both.reveal());
        assertManual();
    }

    @Test
    void rootLeavesTheFilesToTheirOwner() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")));
        Files.setAttribute(path, "unix:uid", 4321);
        take(Stage.ADDED);
        assertEquals(4321, Files.getAttribute(path, "unix:uid"));
        assertEquals(4321, Files.getAttribute(file.sibling(".rotation"), "unix:uid"));
    }

    private void assertManual() {
        assertEquals(Optional.empty(), file.newSecret());
        for (Stage stage : List.of(Stage.ADDED, Stage.SWAPPED, Stage.FINISHED, Stage.ABORTED)) {
            assertThrows(IOException.class, () -> take(stage));
        }
    }

    private void take(Stage stage) throws IOException {
        file.advance(added.at(stage), Optional.of(next));
    }
}
