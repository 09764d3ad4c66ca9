package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What only real processes show: signals, orphans and a failing standard output.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
class EtcdctlProcessIT {
    private static final String FULL = "cannot write to standard output: No space left on device\n";

    private StaticCluster cluster;

    @TempDir
    private Path directory;

    @BeforeAll
    void start(@TempDir Path data) {
        cluster = StaticCluster.start(List.of(Image.current().program("etcd").toString()), data, 1);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd --version",
                "fleetd --help",
                "fleetctl version",
                "locksmithctl --help",
                "locksmithd --version",
                "node-agent explain hostname",
                "coreos-cloudinit --version"
            })
    void fullDiskFailsEveryProgram(String line) {
        assertEquals(new Command(1, "", FULL), shell("$BIN/" + line + " >/dev/full"));
    }

    @Test
    void unusableInputIsNotPushed() throws IOException {
        String failure = "Error:  cannot read the value from standard input: ";
        assertEquals(new Command(1, "", failure + "Bad file descriptor\n"), shell("$CTL queue push in <&-"));
        assertEquals(
                new Command(1, "", failure + "it is not UTF-8 text; encode it with base64\n"),
                shell("printf '\\377' | $CTL queue push in"));
    }

    @Test
    void argumentThatWouldBeChangedIsRefused() {
        Command refused = shell("$CTL lock bytes echo \"$(printf 'a\\351')\"");

        assertEquals(1, refused.exitCode());
        assertTrue(refused.errors().contains("is not UTF-8"), refused.errors());
        assertEquals(
                0, shell("$CTL lock bytes true \"$(printf '\\357\\277\\275')\"").exitCode());
    }

    @Test
    void launcherLeavesTheProgramsVariablesAlone() {
        assertEquals(
                new Command(0, "a  $b\n\n/srv\n/lib\n", ""),
                shell("archive='a  $b' program= home=/srv library_path=/lib"
                        + " $CTL lock variables printenv archive program home library_path"));
    }

    @Test
    void unprintedOutputIsNotConsumed() throws IOException {
        assertTrue(cluster.client(0).set("/queues/out/1", "x").ok());

        assertEquals(new Command(1, "", FULL), shell("$CTL export >/dev/full"));
        assertEquals(1, shell("$CTL queue pop out <&- >&-").exitCode());
        assertTrue(cluster.client(0).get("/v2/keys/queues/out/1").ok());

        long index = cluster.client(0)
                .set("/event", "x")
                .json()
                .get("node")
                .get("modifiedIndex")
                .asLong();
        String watch = "$CTL watch --forever --cursor-file cursor --after-index " + (index - 1) + " /event";
        assertEquals(new Command(141, "", ""), shell("mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; " + watch + " >&4"));
        assertTrue(Files.notExists(directory.resolve("cursor")));
    }

    @Test
    void signalsReachTheProgramAndItsOrphanKeepsTheLock() throws IOException {
        Files.writeString(directory.resolve("program"), """
                etcdctl=$PPID
                for signal in USR1 USR2 ALRM HUP TERM; do
                    trap "echo $signal; got=$signal" $signal
                    kill -s $signal $etcdctl
                    until [ "$got" = $signal ]; do sleep 0.1; done 2>/dev/null
                done
                kill -s QUIT $etcdctl
                kill -s 40 $etcdctl
                setsid sh -c "while kill -0 $$ 2>/dev/null; do sleep 0.1; done; $CTL get $ETCD_LOCK_KEY | cut -c1-7" &
                exit 7
                """);

        // A test run under nohup passes on an ignored HUP, which no shell can trap.
        Command locked = shell("env --default-signal=HUP $CTL lock --ttl 60 job sh program");
        assertEquals(
                "7 USR1\nUSR2\nALRM\nHUP\nTERM\nprocess\n", locked.exitCode() + " " + locked.output(), locked.errors());
        assertTrue(cluster.client(0)
                .get("/v2/keys/locks/job")
                .json()
                .get("node")
                .path("nodes")
                .isEmpty());
    }

    @Test
    void itemOfAStoppedCommandStaysInTheQueue() throws IOException {
        Files.writeString(directory.resolve("worker"), "trap 'exit 0' TERM; kill $PPID; while :; do sleep 0.1; done");

        Command stopped = shell("$CTL queue push stopped work >/dev/null && $CTL queue pop stopped sh worker");
        assertEquals(1, stopped.exitCode(), stopped.errors());
        assertTrue(stopped.errors().contains("stays in the queue"), stopped.errors());
        assertEquals("work\n", shell("$CTL queue pop -n stopped").output());
    }

    @Test
    void hiddenKeysAreExportedOnRequest() throws IOException {
        assertTrue(cluster.client(0).set("/app/_hidden/a", "1").ok());

        Command copied = shell("$CTL export --with-hidden --to app.yaml /app && $CTL import app.yaml /copy");
        assertEquals(0, copied.exitCode(), copied.errors());
        assertEquals(
                "1",
                cluster.client(0)
                        .get("/v2/keys/copy/_hidden/a")
                        .json()
                        .get("node")
                        .get("value")
                        .asText());
    }

    @Test
    void installersStatusCheckSucceeds() {
        Command status = shell("ETCDCTL_API=3 $BIN/etcdctl --command-timeout 60s endpoint --cluster status");
        List<String> cells = List.of(status.output().split(", ", -1));

        assertEquals(0, status.exitCode(), status.errors());
        assertEquals("true", cells.get(4), status.output());
        assertNotEquals("0", cells.get(6), status.output());
    }

    @Test
    void v3KeysAndValuesAreBytesInEveryLocale() {
        Command result = shell("""
                export ETCDCTL_COMMAND_TIMEOUT=60s; key=$(printf 'bytes/\\377\\303\\251')
                printf '\\000\\376' | LC_ALL=C $BIN/etcdctl put "$key"
                LC_ALL=xx_XX.UTF-8 $BIN/etcdctl get --hex "$key" 2>/dev/null
                """);

        assertEquals(new Command(0, "OK\n\\x62\\x79\\x74\\x65\\x73\\x2f\\xff\\xc3\\xa9\n\\x00\\xfe\n", ""), result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "LANG=xx_XX.UTF-8", "LC_ALL=C.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
    void textIsUtf8OnAMachineWithoutLocales(String locale) throws IOException {
        assumeTrue(shell("unshare --mount --map-root-user true").exitCode() == 0, "needs user namespaces");
        Files.writeString(directory.resolve("script"), """
                mount -t tmpfs none /usr/lib/locale || exit
                ETCDCTL_API=2 $CTL set /size größe
                WORD=groß ETCDCTL_API=2 $CTL lock /größe -- sh -c 'echo "$0 $WORD ${LC_ALL-unset} ${LOCPATH-unset}"' süß
                ETCDCTL_API=3 $BIN/etcdctl --command-timeout=60s snapshot save größe.db >/dev/null 2>&1
                ls größe.db
                """);

        Command result = shell("unset LANG LC_ALL LOCPATH; " + locale + " unshare --mount --map-root-user sh script");

        String ownLocale = locale.startsWith("LC_ALL") ? "C.UTF-8" : "unset";
        assertEquals(new Command(0, "größe\nsüß groß " + ownLocale + " unset\ngröße.db\n", ""), result);
    }

    @Test
    void defragByRootLeavesAllFilesToTheirOwner() throws IOException {
        assumeTrue(shell("id -u").output().equals("0\n"), "needs root");
        OldData.unpack(OldData.OF_4DCD54F2, directory);

        // The owner cannot enter the parent directory.
        Command result = shell("""
                chmod 700 . && chown -R 4321:4321 data && rm -f data/lock && touch started
                $BIN/etcdutl defrag --data-dir "$PWD/data" || exit
                find data/member/v3 -name 'MANIFEST-*' -newer started | wc -l
                find data ! -user 4321 -o ! -group 4321
                """);

        assertEquals(new Command(0, "1\n", ""), result);
    }

    @Test
    void getOfAMissingKeyLooksInV3WithoutLoadingGrpc() throws IOException {
        Command result = shell("""
                $BIN/etcdctl --command-timeout=60s put /only-v3 1
                $BIN/etcdctl get /only-v3
                MUSTER_JAVA_OPTS=-Xlog:class+load:file=classes $BIN/etcdctl get /in-neither
                """);
        String classes = Files.readString(directory.resolve("classes"));

        assertEquals(4, result.exitCode());
        assertEquals("OK\n/only-v3\n1\n", result.output());
        for (String library : List.of(" io.netty.", " io.grpc.", " com.google.protobuf.", " io.muster.etcdctl.v3.")) {
            assertFalse(classes.contains(library), library);
        }
    }

    @Test
    void itsOwnJavaOptionsOverrideThoseThatItSharesWithAMember() {
        Command result = shell("""
                MUSTER_JAVA_OPTS='-Xmx512m -XX:+PrintCommandLineFlags' MUSTER_ETCDCTL_JAVA_OPTS=-Xmx64m $BIN/etcdctl --version
                """);

        assertTrue(result.output().contains("-XX:MaxHeapSize=67108864 "), result.output());
    }

    private Command shell(String script) {
        String bin = Image.current().home().resolve("bin").toString();
        Map<String, String> variables = Map.of(
                "BIN",
                bin,
                "CTL",
                bin + "/etcdctl " + String.join(" ", Tool.ETCDCTL_TIMEOUTS),
                "ETCDCTL_ENDPOINTS",
                cluster.clientUrl(0));
        return Command.run(directory, variables, List.of("sh", "-c", script));
    }
}
