package io.muster.dist;

import static io.muster.dist.PlainMachines.awaitNoProblems;
import static io.muster.dist.PlainMachines.awaitRunbook;
import static io.muster.dist.PlainMachines.etcdctl;
import static io.muster.dist.PlainMachines.start;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbooks for a continuous backup that fails or conflicts, as printed.
@Tag("programs")
class BackupRunbooksIT {
    @TempDir
    private Path directory;

    private PlainMachines machines;

    @BeforeEach
    void prepare() {
        machines = new PlainMachines(directory);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void backupFailing() throws IOException {
        Runbook page = Runbook.of("backup-failing");
        RunbookMachine m1 = machines.add("m1");
        Path target = Files.createDirectory(directory.resolve("backup"));
        startWithBackup(m1, target);
        awaitBackup(m1);
        Files.move(target, directory.resolve("replaced"));
        Files.createDirectory(target);
        etcdctl(m1, "put later 1");

        awaitRunbook(m1, "backup-failing");
        page.await(0, 0, m1::run);
        page.run(1, 0, m1::run);
        page.await(2, 0, m1::run);

        awaitNoProblems(m1);
        page.assertAllRun();
    }

    @Test
    void backupConflict() throws IOException {
        Runbook page = Runbook.of("backup-conflict");
        RunbookMachine m1 = machines.add("m1");
        Path target = Files.createDirectory(directory.resolve("backup"));
        startWithBackup(m1, target);
        awaitBackup(m1);
        m1.loseDisk();
        m1.settings.keySet().removeIf(key -> key.startsWith("ETCD_BACKUP_"));
        start(m1);
        etcdctl(m1, "put other 1");
        startWithBackup(m1, target);

        awaitRunbook(m1, "backup-conflict");
        String timeline = Pattern.compile("in the timeline ([\\w-]+)")
                .matcher(page.await(0, 5, m1::run).output())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        m1.settings.put("TIMELINE", timeline);
        assertTrue(page.await(1, 0, m1::run).output().contains(timeline));
        page.run(2, 0, m1::run);

        awaitNoProblems(m1);
        assertTrue(m1.type(page.command(1)).contains(" default "));
        page.assertAllRun();
    }

    private static void startWithBackup(RunbookMachine machine, Path target) {
        machine.settings.putAll(Map.of("ETCD_BACKUP_URL", target.toString(), "ETCD_BACKUP_MAX_LAG", "2s"));
        start(machine);
    }

    private static void awaitBackup(RunbookMachine machine) {
        etcdctl(machine, "put first 1");
        var _ = Eventually.await(
                "the write in the backup",
                PlainMachines.LIMIT,
                () -> machine.run("etcdctl backup verify --backup-url $ETCD_BACKUP_URL")
                        .output(),
                verified -> verified.contains("(revision 2,"));
    }
}
