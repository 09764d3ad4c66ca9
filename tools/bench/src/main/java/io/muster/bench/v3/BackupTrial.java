package io.muster.bench.v3;

import io.muster.bench.Directories;
import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.testing.Eventually;
import io.muster.testing.S3Server;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The cost of an encrypted backup to SeaweedFS on the same machine. etcd has no such feature, so only Muster runs.
final class BackupTrial implements V3Trial {
    private static final int CLIENTS = 64;
    private static final String SMALL_HEAP = "MUSTER_JAVA_OPTS=-Xmx256m";
    private static final String QUOTA = "--quota-backend-bytes=" + (8L << 30);
    private static final Duration PATIENCE = Duration.ofMinutes(30);
    private static final Row RATE = Row.higher("backup-puts", "puts/s with a backup, % of those without");
    private static final Row UPLOAD = Row.lower("backup-upload", "full snapshot of 2 GB, 256 MB heap, s");
    private static final Row RESTORE = Row.lower("backup-restore", "its restore, 256 MB heap, s");

    @Override
    public List<Row> rows() {
        return List.of(RATE, UPLOAD, RESTORE);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Path folder = Files.createDirectory(stage.data().resolve("backup"));
        String key = "--backup-key-file="
                + Files.writeString(folder.resolve("key"), UUID.randomUUID().toString());
        try (S3Server s3 = new S3Server(folder.resolve("s3"))) {
            s3.awaitReady();
            if (stage.wants(RATE)) {
                measureRate(stage, folder, s3, key);
            }
            if (stage.wants(UPLOAD, RESTORE)) {
                measureLargeStore(stage, folder.resolve("large"), s3, key);
            }
        } finally {
            Directories.delete(folder);
        }
    }

    private static void measureRate(Stage stage, Path folder, S3Server s3, String key) throws IOException {
        String etcd = stage.image().program("etcd").toString();
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        try (StaticCluster plain = StaticCluster.start(List.of(etcd), folder.resolve("without"), 3);
                StaticCluster backedUp = StaticCluster.start(
                        s3.client(etcd, "--backup-url=" + s3.url("rate"), key), folder.resolve("with"), 3)) {
            for (int round = 0; round <= stage.rounds(5); round++) {
                Duration length = round == 0 ? warmUp : stage.roundLength(20);
                double without = rate(plain, length);
                double with = rate(backedUp, length);
                // Its last upload must not slow the other cluster.
                awaitBackup(backedUp);
                stage.progress(Math.round(with) + " puts/s with a backup, " + Math.round(without) + " without");
                if (round > 0) {
                    stage.results().add(RATE, "muster", 100 * with / without);
                }
            }
        }
    }

    static double rate(StaticCluster cluster, Duration length) throws IOException {
        Target target = new Target("muster", cluster, new KeySet(100_000, 256));
        double rate = Load.run(target.leaderUrl(), CLIENTS, target.keys()::putter, length)
                .perSecond();
        var _ = target.settledProcessorTime();
        return rate;
    }

    private static void measureLargeStore(Stage stage, Path folder, S3Server s3, String key) throws IOException {
        String etcd = stage.image().program("etcd").toString();
        String url = "--backup-url=" + s3.url("large");
        List<String> plain = List.of("env", SMALL_HEAP, etcd, QUOTA);
        try (StaticCluster cluster = StaticCluster.start(plain, folder, 1)) {
            stage.progress("writing 2 GB");
            new KeySet(200_000, 10_000).fill(cluster.clientUrl(0), _ -> {});
            int hash = hash(cluster);
            restartAs(s3.client(SMALL_HEAP, etcd, QUOTA, url, key), cluster);
            stage.progress("uploading");
            long began = System.nanoTime();
            awaitBackup(cluster);
            stage.results().add(UPLOAD, "muster", (System.nanoTime() - began) / 1e9);
            cluster.process(0).kill();
            Directories.delete(folder.resolve("member0"));

            stage.progress("restoring");
            List<String> command = new ArrayList<>(s3.client(
                    SMALL_HEAP,
                    stage.image().program("etcdctl").toString(),
                    "backup",
                    "restore",
                    url,
                    key,
                    "--bump-revision=0"));
            command.addAll(cluster.identityFlags(0));
            began = System.nanoTime();
            try (ServerProcess restore = ServerProcess.start("restore", folder, Map.of(), command)) {
                if (restore.exitCode(PATIENCE) != 0) {
                    throw new IllegalStateException(restore.output());
                }
            }
            stage.results().add(RESTORE, "muster", (System.nanoTime() - began) / 1e9);
            restartAs(plain, cluster);
            if (hash(cluster) != hash) {
                throw new IllegalStateException("the restored member has other keys");
            }
        }
    }

    private static void restartAs(List<String> program, StaticCluster cluster) {
        cluster.process(0).close();
        cluster.become(program);
        cluster.restart(0);
        Calls.awaitServing(cluster.process(0), cluster.clientUrl(0));
    }

    private static int hash(StaticCluster cluster) {
        return Calls.call(cluster.clientUrl(0), HashKVRequest.getDefaultInstance(), HashKVResponse.class)
                .getHash();
    }

    private static void awaitBackup(StaticCluster cluster) {
        long began = System.nanoTime();
        Eventually.polling("the backup", Duration.ofMillis(500))
                .atMost(PATIENCE)
                .until(() -> (System.nanoTime() - began) / 1e9
                        > cluster.leaderClient().metric("muster_backup_age_seconds"));
    }
}
