package io.muster.etcdctl.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Two members on loopback, so that one leads and one follows. The first one is recorded.
final class TrainedCluster implements AutoCloseable {
    static final int SIZE = 2;

    private static final String HOST = "127.0.0.1";
    private static final int PORTS_PER_MEMBER = 3;
    private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Process> members = new CopyOnWriteArrayList<>();

    /// @param directory for the data, and for the logs `m0.log` and `m1.log`
    TrainedCluster(Path directory) throws IOException {
        this.directory = directory;
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (held.size() < SIZE * PORTS_PER_MEMBER) {
                held.add(new ServerSocket(0, 1, InetAddress.ofLiteral(HOST)));
                ports.add(held.getLast().getLocalPort());
            }
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    /// Starts the next member.
    void start(List<String> program) throws IOException {
        int member = members.size();
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(
                "--name=m" + member,
                "--data-dir=" + directory.resolve("m" + member),
                "--listen-client-urls=" + clientUrl(member, false) + "," + clientUrl(member, true),
                "--advertise-client-urls=" + clientUrl(member, false),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-advertise-peer-urls=" + peerUrl(member),
                "--initial-cluster=m0=" + peerUrl(0) + ",m1=" + peerUrl(1),
                "--auto-tls",
                // A busy machine must not change the roles.
                "--election-timeout=3000",
                "--snapshot-count=2000"));
        members.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("m" + member + ".log").toFile())
                .start());
    }

    URI clientUrl(int member, boolean tls) {
        return url(tls ? "https" : "http", member, tls ? 1 : 0);
    }

    /// @throws IllegalStateException if a member has exited
    void requireAlive() {
        for (Process member : members) {
            if (!member.isAlive()) {
                throw new IllegalStateException("a member has exited with status " + member.exitValue());
            }
        }
    }

    /// Stops the first member, whose JVM then writes its recording.
    void finishRecording() throws InterruptedException {
        members.getFirst().destroy();
        if (!members.getFirst().waitFor(STOP_LIMIT)) {
            throw new IllegalStateException("the recorded member has not stopped");
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.destroyForcibly().onExit().join());
    }

    private URI peerUrl(int member) {
        return url("http", member, 2);
    }

    private URI url(String scheme, int member, int port) {
        return URI.create(scheme + "://" + HOST + ":" + ports.get(member * PORTS_PER_MEMBER + port));
    }
}
