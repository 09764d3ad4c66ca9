package io.muster.bench.v3;

import io.muster.bench.ProcessStats;
import io.muster.bench.V2Client;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.bench.table.Trial;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.PutRequest;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The time and CPU time from the start of a single member's process to its first acknowledged write.
enum StartTrial implements Trial {
    NEW("start-new", "start to the first put"),
    AGAIN("start-again", "restart with v3 data to the first put"),
    V2("start-v2", "start to the first v2 write");

    private static final Duration INTERVAL = Duration.ofMillis(5);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final String word;
    private final String title;

    StartTrial(String word, String title) {
        this.word = word;
        this.title = title;
    }

    private record Cost(Duration time, Duration processorTime) {}

    @Override
    public List<Row> rows() {
        return List.of(Row.lower(word, title + ", ms"), Row.lower(word + "-cpu", "the same: CPU time, ms"));
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N");
    }

    @Override
    public boolean needsV2() {
        return this == V2;
    }

    @Override
    public void run(Stage stage) throws IOException {
        // Loads the client's classes, and brings the servers' files into the page cache.
        stage.alternate(1, (_, server, folder) -> measure(server, folder, Ports.free(2)));
        stage.alternate(stage.rounds(9), (peer, server, folder) -> {
            int port = Ports.free(2);
            Cost cost = measure(server, folder, port);
            if (this == AGAIN) {
                cost = measure(server, folder, port);
            }
            stage.results().add(rows().getFirst(), peer, cost.time().toNanos() / 1e6);
            stage.results().add(rows().getLast(), peer, cost.processorTime().toNanos() / 1e6);
        });
    }

    private Cost measure(List<String> server, Path folder, int port) throws IOException {
        String peerUrl = url(port + 1);
        List<String> command = new ArrayList<>(server);
        command.addAll(List.of(
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=" + url(port),
                "--advertise-client-urls=" + url(port),
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl));
        long begun = System.nanoTime();
        try (ServerProcess member = ServerProcess.start("member", folder, Map.of(), command)) {
            Eventually.polling("the first write", INTERVAL).until(() -> {
                member.requireAlive();
                return writes(port);
            });
            Cost cost = new Cost(Duration.ofNanos(System.nanoTime() - begun), ProcessStats.processorTime(member.pid()));
            member.stop();
            return cost;
        }
    }

    private boolean writes(int port) {
        try {
            // A bare connection fails more cheaply than a request, which would take CPU time from the member.
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            if (this == V2) {
                return new V2Client(url(port)).set("/key", "").ok();
            }
        } catch (IOException _) {
            return false;
        }
        try (V3Channel channel = V3Channel.plain(url(port), LIMIT)) {
            PutRequest put = PutRequest.newBuilder().setKey(KeySet.key(0)).build();
            return channel.call(put).join() instanceof V3Channel.Reply.Response;
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
