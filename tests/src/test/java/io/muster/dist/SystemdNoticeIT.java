package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What units with `Type=notify` wait for.
@Tag("programs")
class SystemdNoticeIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /// Writes down what comes, a line for each message.
    private static final String LISTENER = """
            import socket, sys
            heard = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            heard.bind(sys.argv[1].replace("@", "\\0", 1) if sys.argv[1][0] == "@" else sys.argv[1])
            print("listening", flush=True)
            while True:
                print(heard.recv(4096).decode(), flush=True)
            """;

    @TempDir
    private Path directory;

    @Test
    void theFirstMemberOfThreeIsReadyWithoutTheOthers() throws IOException {
        int port = Ports.free(4);
        String peer = "http://127.0.0.1:" + (port + 1);
        hear(
                "STATUS=waiting: the member has no leader, and reaches 0 of 2 other voters",
                directory.resolve("notify").toString(),
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer + ",b=http://127.0.0.1:" + (port + 2) + ",c=http://127.0.0.1:"
                        + (port + 3));
    }

    /// The name of the socket is that of no file.
    @Test
    void aProxyIsReadyWithoutMembers() throws IOException {
        int port = Ports.free(2);
        hear(
                "STATUS=waiting: this server is a proxy, and it reaches no member",
                "@muster-" + ProcessHandle.current().pid(),
                "--proxy=on",
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--initial-cluster=default=http://127.0.0.1:" + (port + 1));
    }

    private void hear(String status, String socket, String... options) throws IOException {
        Path script = Files.writeString(directory.resolve("listener.py"), LISTENER);
        List<String> server = new ArrayList<>(
                List.of(Image.current().program("etcd").toString(), "--data-dir=" + directory.resolve("data")));
        server.addAll(List.of(options));
        Tool.requirePython("socket", "python3");
        try (ServerProcess listener =
                ServerProcess.start("listener", directory, Map.of(), List.of(Tool.PYTHON, script.toString(), socket))) {
            await(listener, "listening\n");
            try (ServerProcess member =
                    ServerProcess.start("server", directory, Map.of("NOTIFY_SOCKET", socket), server)) {
                await(listener, "listening\nREADY=1\n");
                Eventually.await("the status text", LIMIT, listener::output, heard -> heard.contains(status));
                assertEquals("etcd\n", Files.readString(Path.of("/proc", String.valueOf(member.pid()), "comm")));
                assertEquals(0, member.stop(), member.output());
                assertEquals(
                        List.of(),
                        member.output()
                                .lines()
                                .filter(line -> line.contains("WARNING"))
                                .toList());
            }
            await(listener, "listening\nREADY=1\nSTOPPING=1\n");
        }
    }

    private static void await(ServerProcess listener, String heard) {
        Eventually.await(
                "what systemd hears", LIMIT, () -> listener.output().replaceAll("STATUS=.*\n", ""), heard::equals);
    }
}
