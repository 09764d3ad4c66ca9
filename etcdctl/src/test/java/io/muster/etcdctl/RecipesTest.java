package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `lock`, `elect`, `queue` and `register`: programs that share work.
@Timeout(120)
class RecipesTest {
    @AutoClose
    private final TestMember member = TestMember.start();

    @TempDir
    private Path directory;

    @Test
    void aProgramHoldsTheLockAndGivesItBack() {
        CommandLine locked = etcdctl("lock", "job", "sh", "-c", say("$ETCD_LOCK_KEY $ETCD_LOCK_INDEX") + "; exit 7");

        assertEquals(new CommandLine(7, "", ""), locked);
        assertEquals(List.of("/locks/job/00000000000000000001 1"), told());
        assertEquals("", etcdctl("ls", "/locks/job").out());
    }

    @Test
    void theLockGoesToWhoHasWaitedLongest() throws Exception {
        CompletableFuture<CommandLine> first =
                inBackground("lock", "job", "sh", "-c", "until [ -e " + directory + "/go ]; do sleep 0.05; done");
        awaitPlaces(1);
        List<CompletableFuture<CommandLine>> others = new ArrayList<>();
        for (int i = 2; i <= 4; i++) {
            others.add(inBackground("lock", "job", "sh", "-c", say("$ETCD_LOCK_INDEX")));
            awaitPlaces(i);
        }
        Files.createFile(directory.resolve("go"));

        assertEquals(0, first.get().exitCode());
        for (CompletableFuture<CommandLine> other : others) {
            CommandLine ended = other.get();
            assertEquals(0, ended.exitCode(), ended.err());
            assertTrue(ended.err().startsWith("waiting for process "), ended.err());
        }
        List<Long> indices = told().stream().map(Long::parseLong).toList();
        assertEquals(3, indices.size());
        assertEquals(indices.stream().sorted().toList(), indices);
    }

    @Test
    void aLostLockEndsTheProgram() throws Exception {
        CompletableFuture<CommandLine> locked =
                inBackground("lock", "--ttl", "3", "job", "sh", "-c", say("held") + "; exec sleep 60");
        // The entry exists before the lock is held.
        Eventually.await("the command to run", () -> Files.exists(directory.resolve("told")));
        etcdctl("rm", "--recursive", "/locks/job");

        CommandLine ended = locked.get();
        assertEquals(4, ended.exitCode());
        assertTrue(ended.err().startsWith("lost the lock job, so the command is ended: "), ended.err());
    }

    @Test
    @Tag("integration")
    void aLockSurvivesAFailedRenewal() throws Exception {
        String renewal = "PUT /v2/keys/locks/job/00000000000000000001";
        member.answer(renewal, 503, "unavailable");
        // The holder gives up 10 s after its last renewal.
        CompletableFuture<CommandLine> locked = inBackground("lock", "--ttl", "15", "job", "sleep", "11");
        Eventually.await("a failed renewal", () -> member.requests().stream().anyMatch(r -> r.startsWith(renewal)));
        member.restore(renewal);

        assertEquals(new CommandLine(0, "", ""), locked.get());
    }

    @Test
    void whatIsNoLockIsNamed() {
        member.keys.set("/locks/a/x", "1");
        assertTrue(etcdctl("lock", "a", "true").err().contains("/locks/a/x has no TTL"));
        for (String ttl : List.of("0", "2", "99999999999")) {
            assertTrue(etcdctl("lock", "--ttl", ttl, "b", "true").err().contains("use 3 to 86400 seconds"));
        }
        for (String name : List.of("", "/", "..")) {
            assertEquals(
                    "Error:  invalid name '" + name + "' (example: backup)\n",
                    etcdctl("lock", name, "true").err());
        }
        assertEquals("Error:  give the lock a name\n", etcdctl("lock").err());
    }

    @Test
    void aNameMayContinueAnother() {
        assertEquals(0, etcdctl("lock", "my jobs/ünd ✓", "true").exitCode());
        assertEquals(0, etcdctl("lock", "my jobs", "true").exitCode());
    }

    @Test
    void aLeaderShowsItsValue() throws Exception {
        CompletableFuture<CommandLine> leads = inBackground(
                "elect", "front", "10.0.0.1:80", "sh", "-c", "until [ -e " + directory + "/go ]; do sleep 0.05; done");
        Eventually.await("a leader", () -> {
            CommandLine shown = etcdctl("elect", "front");
            if (shown.exitCode() != 0) {
                assertEquals("Error:  nobody leads front: add a value to stand for it\n", shown.err());
                return false;
            }
            assertEquals("10.0.0.1:80\n", shown.out());
            return true;
        });
        Files.createFile(directory.resolve("go"));
        assertEquals(0, leads.get().exitCode());
    }

    @Test
    void aQueueHandsOutEachValueOnce() throws Exception {
        CompletableFuture<CommandLine> waits = inBackground("queue", "pop", "jobs");
        member.keys.begun.acquire();
        etcdctl("queue", "push", "jobs", "one");
        assertEquals(new CommandLine(0, "one\n", ""), waits.get());

        etcdctl("queue", "push", "jobs", "two");
        assertEquals(3, etcdctl("queue", "pop", "jobs", "sh", "-c", "exit 3").exitCode());
        assertEquals(
                0,
                etcdctl("queue", "pop", "jobs", "sh", "-c", say("$ETCD_QUEUE_VALUE"))
                        .exitCode());
        assertEquals(List.of("two"), told());
        assertEquals("", etcdctl("ls", "/queues/jobs").out());

        member.keys.set("/queues/jobs/x", "1");
        assertTrue(etcdctl("queue", "pop", "jobs").err().contains("/queues/jobs/x was not pushed"));
    }

    @Test
    void aValueWithANulByteIsRefusedAndStaysInTheQueue() {
        etcdctl("queue", "push", "jobs", "a\0b");

        CommandLine refused = etcdctl("queue", "pop", "jobs", "true");
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("ETCD_QUEUE_VALUE would contain a NUL byte"), refused.err());
        assertEquals(new CommandLine(0, "a\0b\n", ""), etcdctl("queue", "pop", "jobs"));
    }

    private String say(String text) {
        return "echo " + text + " >>" + directory + "/told";
    }

    private List<String> told() {
        try {
            return Files.readAllLines(directory.resolve("told"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitPlaces(int count) {
        Eventually.await(
                count + " lock entries",
                () -> etcdctl("ls", "/locks/job").out().lines().count() >= count);
    }

    private CommandLine etcdctl(String... args) {
        return CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", member.url()), "", List.of(args));
    }

    private CompletableFuture<CommandLine> inBackground(String... args) {
        return CompletableFuture.supplyAsync(() -> etcdctl(args), Thread::startVirtualThread);
    }
}
