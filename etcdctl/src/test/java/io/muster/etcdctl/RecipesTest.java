package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.FaultProxy;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `lock`, `elect`, `queue` and `register`: programs that share work.
@Timeout(120)
@Tag("integration")
class RecipesTest {
    @AutoClose
    private final FaultProxy member = FaultProxy.start();

    @TempDir
    private Path directory;

    @Test
    void aProgramHoldsTheLockAndGivesItBack() {
        CommandLine locked = etcdctl("lock", "job", "sh", "-c", say("$ETCD_LOCK_KEY $ETCD_LOCK_INDEX") + "; exit 7");

        assertEquals(new CommandLine(7, "", ""), locked);
        assertEquals(List.of("/locks/job/00000000000000000002 2"), told());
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
    void aLockSurvivesAFailedRenewal() throws Exception {
        String renewal = "PUT /v2/keys/locks/job/00000000000000000002";
        member.answer(renewal, 503, "unavailable");
        // The holder gives up 10 s after its last renewal.
        CompletableFuture<CommandLine> locked = inBackground("lock", "--ttl", "15", "job", "sleep", "11");
        Eventually.await("a failed renewal", () -> member.requests().stream().anyMatch(r -> r.startsWith(renewal)));
        member.restore(renewal);

        assertEquals(new CommandLine(0, "", ""), locked.get());
    }

    @Test
    void shutdownMayOutlastTheTtl() throws Exception {
        String program =
                "trap 'sleep 16; exit 5' TERM; touch " + directory + "/begun; while :; do sleep 1; done 2>/dev/null";
        var locked = new FutureTask<>(() -> etcdctl("lock", "--ttl", "15", "job", "sh", "-c", program));
        Thread holder = Thread.ofPlatform().start(locked);
        Eventually.await("the program", () -> Files.exists(directory.resolve("begun")));
        holder.interrupt();

        assertEquals(new CommandLine(5, "", ""), locked.get());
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
        member.watches.acquire();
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
        assertTrue(refused.err().contains(": ETCD_QUEUE_VALUE would contain a NUL byte"), refused.err());
        assertEquals(new CommandLine(0, "a\0b\n", ""), etcdctl("queue", "pop", "jobs"));
    }

    @Test
    void givesUpWaitingLikeFlock() {
        etcdctl("mk", "--in-order", "--ttl", "100", "/locks/job", "other");
        for (String options : List.of("-n", "--nb", "-w0", "-w 0.05", "-w.05", "--wait=50ms")) {
            CommandLine refused = etcdctl(("lock job " + options + " false").split(" ", -1));
            assertEquals(1, refused.exitCode(), options);
            assertTrue(refused.err().contains("gave up waiting: other has /locks/job/"), refused.err());
        }
        assertEquals(new CommandLine(0, "", ""), etcdctl("lock", "-n", "-E0", "job", "false"));
        assertEquals(1, etcdctl("ls", "/locks/job").out().lines().count());
        assertEquals(0, etcdctl("lock", "-n", "free", "true").exitCode());
        assertEquals(
                75, etcdctl("queue", "pop", "-w", "0.05", "-E", "75", "jobs").exitCode());
        assertEquals(
                9,
                etcdctl("register", "-n", "-E9", "--check", "false", "web", "a:1")
                        .exitCode());
        assertTrue(etcdctl("lock", "-w", "soon", "job").out().contains("needs seconds such as 5 or 0.5"));
        assertTrue(etcdctl("lock", "-E256", "job").err().contains("use 0 to 255"));
    }

    @Test
    void hangingCheckDoesNotOutlastTheWait() {
        CommandLine result = etcdctl("register", "-w0.1", "-E9", "--ttl=3000", "--check", "sleep 900", "web", "a:1");

        assertEquals(9, result.exitCode(), result.err());
    }

    @Test
    void optionsMayFollowTheName() {
        assertEquals(0, etcdctl("lock", "job", "--ttl", "500", "true").exitCode());
        assertTrue(member.requests().stream().anyMatch(request -> request.contains(" ttl=500&")));
    }

    @Test
    void lockSurvivesFailuresInEveryPhase() {
        member.fail("GET /v2/members", 1);
        member.loseResponse("POST /v2/keys/locks/job", () -> {});
        member.fail("GET /v2/keys/locks/job", 1);
        member.fail("DELETE /v2/keys/locks/job/00000000000000000003", 1);

        assertEquals(
                7,
                etcdctl("lock", "-n", "--ttl", "600", "job", "sh", "-c", "exit 7")
                        .exitCode());
        assertEquals("", etcdctl("ls", "/locks/job").out());
    }

    @Test
    void pushAddsOneItemDespiteFailures() {
        member.loseResponse("PUT /v2/keys/queues/a/0", () -> {});
        member.fail("PUT /v2/keys/queues/b/0", 2);
        for (String queue : List.of("a", "b")) {
            CommandLine pushed = etcdctl("queue", "push", queue, "x");
            assertEquals("x\n", pushed.out(), pushed.err());
            assertEquals("x\n", etcdctl("queue", "pop", "-n", queue).out());
            assertEquals(1, etcdctl("queue", "pop", "-n", queue).exitCode());
        }
    }

    @Test
    void lateRequestsOfAPushNeitherRemoveNorRepeatTheValue() {
        member.fail("PUT /v2/keys/queues/jobs/0", 1);
        assertEquals("x\n", etcdctl("queue", "push", "jobs", "x").out());

        assertEquals(
                List.of(),
                member.requests().stream().filter(r -> r.startsWith("DELETE")).toList());
        assertEquals(4, etcdctl("mk", "/queues/jobs/00000000000000000002", "x").exitCode());
        assertEquals("x\n", etcdctl("queue", "pop", "-n", "jobs").out());
    }

    @Test
    void onlyOneWorkerSucceedsAfterALostResponse() {
        etcdctl("queue", "push", "jobs", "x");
        String name = "00000000000000000002";
        CompletableFuture<Integer> other = new CompletableFuture<>();
        // The removal fails, the claim expires, and another worker takes the item.
        member.fail("DELETE /v2/keys/queues/jobs/0", () -> {
            etcdctl("rm", "/queues/jobs/_taken/" + name);
            other.complete(etcdctl("queue", "pop", "--ttl", "600", "jobs").exitCode());
        });

        CommandLine first =
                etcdctl("--timeout", "60s", "--total-timeout", "60s", "queue", "pop", "--ttl", "600", "jobs");
        assertEquals(List.of(4, 0), List.of(first.exitCode(), other.join()), first.err());
    }

    @Test
    void electDoesNotMistakeItsOwnEntryForARival() {
        member.loseResponse("POST /v2/keys/elections/front", () -> {});

        CommandLine refused = etcdctl("elect", "-n", "-E0", "--ttl", "600", "front", "me", "true");
        assertEquals(4, refused.exitCode());
        assertTrue(refused.err().contains("may be this client's own entry"), refused.err());
    }

    @Test
    void pushDoesNotRepeatAValueThatWasPoppedBeforeItsResponseWasLost() {
        CompletableFuture<String> popped = new CompletableFuture<>();
        member.loseResponse(
                "PUT /v2/keys/queues/jobs/0",
                () -> popped.complete(etcdctl("queue", "pop", "jobs").out()));

        assertEquals("x\n", etcdctl("queue", "push", "jobs", "x").out());
        assertEquals("x\n", popped.join());
        assertEquals("", etcdctl("ls", "/queues/jobs").out());
    }

    @Test
    void popSurvivesLostResponses() {
        etcdctl("queue", "push", "jobs", "x");
        member.loseResponse("PUT /v2/keys/queues/jobs/_taken", () -> {});
        member.loseResponse("DELETE /v2/keys/queues/jobs/0", () -> {});

        CommandLine popped = etcdctl("queue", "pop", "-n", "--ttl", "600", "jobs");
        assertEquals("0 x\n", popped.exitCode() + " " + popped.out(), popped.err());
        assertEquals("", etcdctl("ls", "/queues/jobs").out());
    }

    @Test
    void failedValueMovesToTheEnd() {
        etcdctl("queue", "push", "jobs", "bad");
        etcdctl("queue", "push", "jobs", "good");
        String failing = say("$ETCD_QUEUE_VALUE") + "; exit 3";
        etcdctl("queue", "pop", "--keep-order", "jobs", "sh", "-c", failing);
        etcdctl("queue", "pop", "jobs", "sh", "-c", failing);

        assertEquals(List.of("bad", "bad"), told());
        assertEquals("good\n", etcdctl("queue", "pop", "jobs").out());
        assertEquals("bad\n", etcdctl("queue", "pop", "jobs").out());
    }

    @Test
    void largeValueBlocksNobodyAndFitsStandardInput() {
        String large = "é".repeat(100_000);
        etcdctl("queue", "push", "jobs", large);
        etcdctl("queue", "push", "jobs", "next");

        CommandLine refused = etcdctl("queue", "pop", "jobs", "true");
        assertEquals(1, refused.exitCode());
        assertTrue(
                refused.err().matches("/queues/jobs/\\d+: the value is too large .*200000 bytes.*--stdin\n"),
                refused.err());
        assertEquals("next\n", etcdctl("queue", "pop", "jobs").out());
        assertEquals(
                0,
                etcdctl("queue", "pop", "--stdin", "jobs", "sh", "-c", "cat >" + directory + "/told")
                        .exitCode());
        assertEquals(List.of(large), told());
    }

    @Test
    void registeredUrlIsOneKey() throws InterruptedException {
        Thread register = Thread.ofPlatform().start(() -> etcdctl("register", "web", "http://a:1/x"));
        String key = "/services/web/http:%2F%2Fa:1%2Fx";
        Eventually.await("the registration", () -> etcdctl("get", key).out().equals("http://a:1/x\n"));
        register.interrupt();
        register.join();

        assertEquals("", etcdctl("ls", "/services/web").out());
    }

    @Test
    void anItemThatChangesWhileItIsProcessedStaysInTheQueue() throws Exception {
        etcdctl("queue", "push", "jobs", "old");
        String key = etcdctl("ls", "/queues/jobs").out().strip();
        Path changed = directory.resolve("changed");
        String worker = say("working") + "; until [ -e " + changed + " ]; do sleep 0.1; done";
        CompletableFuture<CommandLine> popped = inBackground("queue", "pop", "jobs", "sh", "-c", worker);
        Eventually.await("the command to run", () -> Files.exists(directory.resolve("told")));
        etcdctl("set", key, "new");
        Files.createFile(changed);

        assertEquals(4, popped.get().exitCode());
        assertEquals(new CommandLine(0, "new\n", ""), etcdctl("queue", "pop", "-n", "jobs"));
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
