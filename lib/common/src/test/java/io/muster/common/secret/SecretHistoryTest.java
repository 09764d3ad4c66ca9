package io.muster.common.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretHistoryTest {
    private final ClusterSecret a = ClusterSecret.generate(new SecureRandom());
    private final ClusterSecret b = ClusterSecret.generate(new SecureRandom());
    private final ClusterSecret c = ClusterSecret.generate(new SecureRandom());
    private final Path path;
    private final Path dataDir;
    private SecretFile file;
    private long edits;

    SecretHistoryTest(@TempDir Path root) throws IOException {
        path = Files.writeString(root.resolve("secret"), a.reveal());
        dataDir = Files.createDirectory(root.resolve("data"));
        file = new SecretFile(path, dataDir);
    }

    @Test
    void refusesTheSecretsOfSeveralRotationsAlsoAfterARestart() throws Exception {
        confirm();
        rotate(a, b, Stage.FINISHED);
        rotate(b, c, Stage.FINISHED);

        for (SecretRing old : List.of(ring(a), ring(b), ring(c, a), ring(a, b))) {
            write(old.reveal());
            assertRefusesFor(ring(c));
            restart();
            assertRefusesFor(ring(c));
        }
        Files.delete(dataDir.resolve("secret-history"));
        restart();
        assertRefusesFor(ring(c));

        write(c.reveal());
        assertFalse(file.hasDroppedSecret());
    }

    @Test
    void dataDirectoryAloneRemembersARotationByHand() throws Exception {
        confirm();
        for (SecretRing step : List.of(ring(a, b), ring(b, a), ring(b))) {
            write(step.reveal());
            assertEquals(step, file.load());
        }
        restart();
        Files.delete(Path.of(path + ".current"));
        Files.delete(Path.of(path + ".dropped"));

        write(a.reveal());
        String message = assertThrows(UnusableTls.class, file::load).line();
        assertTrue(message.contains(ring(a) + ", which a rotation has dropped"), message);
        write(ring(a, b).reveal());
        assertRefusesFor(ring(b));

        Files.delete(path);
        assertThrows(UnusableTls.class, () -> new SecretFile(path, dataDir).preload(a.reveal()));
    }

    @Test
    void replacementDropsNothingUntilTheClusterAcceptsIt() throws Exception {
        confirm();
        write(b.reveal());
        assertEquals(ring(b), file.load());
        write(a.reveal());
        assertEquals(ring(a), file.load());

        write(b.reveal());
        confirm();
        write(a.reveal());
        assertRefusesFor(ring(b));
    }

    @Test
    void forcedSecretStaysTrustedWithoutTheMark() throws Exception {
        confirm();
        rotate(a, b, Stage.FINISHED);
        write("# force\n" + a.reveal() + " # do not force\n");
        assertRefusesFor(ring(b));

        write(b.reveal() + "\r\n" + a.reveal() + "  # force\r\n");
        assertEquals(ring(b, a), file.load());
        restart();
        write(ring(b, a).reveal());
        assertEquals(ring(b, a), file.load());
    }

    @Test
    void abortDropsOnlyASecretThatTheServerHad() throws Exception {
        confirm();
        rotate(a, b, Stage.ABORTED);
        new RotationFile(file).advance(step(a, c, Stage.ABORTED), Optional.empty());

        assertThrows(IOException.class, () -> rotate(a, b, Stage.FINISHED));
        write(ring(a, b).reveal());
        assertRefusesFor(ring(a));
        write(ring(a, c).reveal());
        assertEquals(ring(a, c), file.load());
    }

    @Test
    void secretThatIsLostDuringAnOnlineRotationCanBeAddedAgain() throws Exception {
        confirm();
        new RotationFile(file).advance(step(a, b, Stage.ADDED), Optional.of(b));
        confirm();
        write(a.reveal());
        confirm();

        rotate(a, b, Stage.FINISHED);
        assertEquals(ring(b), file.load());
    }

    @Test
    void takesOverTheLastRotationOfAnOldRelease() throws Exception {
        Files.writeString(Path.of(path + ".rotation"), "FINISHED " + ring(a) + " " + ring(b) + "\n");
        assertThrows(UnusableTls.class, file::load);
    }

    private void assertRefusesFor(SecretRing kept) throws UnusableTls {
        assertEquals(kept, file.load());
        assertTrue(file.hasDroppedSecret());
    }

    private void confirm() {
        file.history().orElseThrow().confirm(file.current());
    }

    private void restart() throws IOException {
        file.history().orElseThrow().save();
        file = new SecretFile(path, dataDir);
    }

    private void rotate(ClusterSecret from, ClusterSecret to, Stage end) throws IOException {
        var rotation = new RotationFile(file);
        rotation.advance(step(from, to, Stage.ADDED), Optional.of(to));
        rotation.catchUp(step(from, to, end));
    }

    // Edits within one tick of the file system's clock could look alike.
    private void write(String text) throws IOException {
        DurableFile.write(path, text, DurableFile.OWNER_ONLY);
        Files.setLastModifiedTime(path, FileTime.fromMillis(++edits * 1000));
    }

    private static Rotation step(ClusterSecret from, ClusterSecret to, Stage stage) {
        return new Rotation(stage, ring(from).toString(), ring(to).toString());
    }

    private static SecretRing ring(ClusterSecret... secrets) {
        return new SecretRing(List.of(secrets));
    }
}
