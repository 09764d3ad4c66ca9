package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.backup.deletion.KeyPrefix;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.undelete.UndeleteReport;
import io.muster.etcdctl.undelete.Undeletion;
import io.muster.etcdctl.undelete.V2Calls;
import io.muster.etcdctl.v3.Invocation;
import io.muster.testing.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A member with a backup, and the ways to run `backup undelete` against it.
final class UndeleteCluster implements AutoCloseable {
    final Path backup;
    final Path scratch;
    final BackupCommandsTest.Server member;
    private final HttpClient http = HttpClient.newHttpClient();

    UndeleteCluster(Path root, String... flags) throws Exception {
        backup = root.resolve("backup");
        scratch = Files.createDirectories(root.resolve("tmp"));
        member = new BackupCommandsTest.Server(
                root,
                Stream.concat(
                                Stream.of("--backup-url=" + backup, "--backup-max-lag=1s", "--bcrypt-cost=4"),
                                Stream.of(flags))
                        .toArray(String[]::new));
        awaitBackup();
    }

    void awaitBackup() {
        Instant now = Instant.now();
        Eventually.await("the backup", () -> Pattern.compile("\"to\":\"(.*?)\"")
                .matcher(
                        member.run("backup list -w json --backup-url=" + backup).out())
                .results()
                .anyMatch(to -> Instant.parse(to.group(1)).isAfter(now)));
    }

    /// Runs the command with the member's variables, as in a pod.
    CommandLine undelete(String options, String... variables) {
        Map<String, String> env = LiveMember.env(member.url());
        env.put("ETCD_BACKUP_URL", backup.toString());
        env.put("TMPDIR", scratch.toString());
        for (int i = 0; i < variables.length; i += 2) {
            env.put(variables[i], variables[i + 1]);
        }
        return CommandLine.run(env, "", List.of(("backup undelete " + options).split(" ")));
    }

    /// The output of a run that must succeed.
    String ok(String options) {
        CommandLine result = undelete(options);
        assertEquals(0, result.exitCode(), result.out() + result.err());
        return result.out();
    }

    /// Puts keys back through clients that let a test act between the requests, and returns all output.
    String raced(String prefix, Instant time, UnaryOperator<V2Calls> v2, UnaryOperator<V3Calls> v3) throws Exception {
        awaitBackup();
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(InputStream.nullInputStream(), out, out, Palette.ofProcess());
        var host = new V3Host(LiveMember.env(member.url()), terminal, false);
        try (ObjectStore store = ObjectStore.open(BackupUrl.parse(backup.toString()), DiskReserve.NONE);
                Invocation run = V3Verbs.program(terminal, host).open(List.of("backup", "undelete"))) {
            Catalog catalog = Catalog.read(store, Optional.empty(), "");
            var point = new RestorePoint.AtTime(time);
            var cluster = MigrateVerb.v2Cluster(run);
            var undeletion = new Undeletion(
                    catalog,
                    false,
                    new KeyPrefix(prefix),
                    key -> v2.apply(UndeleteClient.connect(cluster, key)),
                    v3.apply(V3Calls.of(run.client())),
                    (_, _, _) -> {},
                    out::println);
            var _ = new Rebuild(catalog.select(point), point, true, (_, _, _) -> {}, out::println)
                    .read(
                            scratch,
                            past -> undeletion.run(past, new UndeleteReport(host, false, false, past.reached())));
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    String grant(int seconds) {
        return member.ok("lease grant " + seconds).split(" ", -1)[1];
    }

    /// The body of the response, one character for each byte.
    String send(String method, String target, String body) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create(member.url() + target))
                                .header("Content-Type", "application/x-www-form-urlencoded")
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1))
                .join()
                .body();
    }

    String set(String key, String form) {
        return send("PUT", "/v2/keys" + key, form);
    }

    String get(String key) {
        return send("GET", "/v2/keys" + key, "");
    }

    void remove(String key) {
        send("DELETE", "/v2/keys" + key + "?recursive=true", "");
    }

    @Override
    public void close() {
        http.close();
        member.close();
    }
}
