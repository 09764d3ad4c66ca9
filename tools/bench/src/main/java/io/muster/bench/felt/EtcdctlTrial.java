package io.muster.bench.felt;

import io.muster.bench.StaticCluster;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Muster's and etcd's `etcdctl get` in turn, against one Muster member.
public final class EtcdctlTrial implements Trial {
    private static final Row GET = Row.lower("etcdctl", "etcdctl get, ms");
    private static final Row V2 = Row.lower("etcdctl-v2", "  with ETCDCTL_API=2, ms");
    private static final Row NO_SYNC = Row.lower("etcdctl-no-sync", "  with --no-sync, ms");
    private static final Row LOOP = Row.lower("etcdctl-loop", "  100 times in a shell loop, ms");
    private static final String LOOP_SCRIPT = "for i in $(seq 100); do \"$0\" get /bench || exit; done";
    private static final int WARM_UP = 10;

    private final List<Row> rows;
    private final int api;
    private final int rounds;

    private EtcdctlTrial(List<Row> rows, int api, int rounds) {
        this.rows = rows;
        this.api = api;
        this.rounds = rounds;
    }

    static EtcdctlTrial once() {
        return new EtcdctlTrial(List.of(GET), 2, 25);
    }

    static EtcdctlTrial onceAndInLoop() {
        return new EtcdctlTrial(List.of(GET, NO_SYNC, LOOP), 2, 40);
    }

    /// The rows of `./muster bench v3`.
    public static EtcdctlTrial bothApis() {
        return new EtcdctlTrial(List.of(GET, V2), 3, 25);
    }

    @Override
    public List<Row> rows() {
        return rows;
    }

    @Override
    public List<String> options() {
        return rows.contains(LOOP) ? List.of("--rounds=N", "--loops=N") : List.of("--rounds=N");
    }

    @Override
    public void run(Stage stage) throws IOException {
        int singles = stage.rounds(rounds);
        int loops = stage.options().number("--loops", 3);
        List<String> peers = stage.results().peers();
        String muster = stage.image().program("etcdctl").toString();
        Map<String, String> programs = new LinkedHashMap<>();
        programs.put(peers.getFirst(), muster);
        if (peers.size() == 2) {
            onPath().ifPresent(path -> programs.put(peers.getLast(), path.toString()));
        }
        List<String> server = List.of(stage.image().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(server, stage.data().resolve("etcdctl"), 1)) {
            String url = cluster.clientUrl(0);
            cluster.client(0).set("/bench", "value");
            if (api == 3) {
                var _ = millis(List.of(muster, "--command-timeout=1m", "put", "/bench", "value"), 3, url);
            }
            for (Row row : rows.stream().filter(stage::wants).toList()) {
                boolean loop = row.equals(LOOP);
                for (int round = loop ? 0 : -WARM_UP; round < (loop ? loops : singles); round++) {
                    for (Map.Entry<String, String> program : programs.entrySet()) {
                        double millis = millis(command(row, program.getValue()), row.equals(V2) ? 2 : api, url);
                        if (round >= 0) {
                            stage.results().add(row, program.getKey(), millis);
                        }
                    }
                }
            }
        }
    }

    private static List<String> command(Row row, String program) {
        if (row.equals(LOOP)) {
            return List.of("sh", "-c", LOOP_SCRIPT, program);
        }
        return row.equals(NO_SYNC) ? List.of(program, "--no-sync", "get", "/bench") : List.of(program, "get", "/bench");
    }

    /// The time of a command from start to exit.
    private static double millis(List<String> command, int api, String url) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("ETCDCTL_API", Integer.toString(api));
        builder.environment().put("ETCDCTL_ENDPOINTS", url);
        try {
            long begin = System.nanoTime();
            int code = builder.start().waitFor();
            double millis = (System.nanoTime() - begin) / 1e6;
            if (code != 0) {
                throw new IllegalStateException(command + " ended with exit code " + code);
            }
            return millis;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + command, e);
        }
    }

    private static Optional<Path> onPath() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "etcdctl"))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
