package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of `docs/use/recipes.md`, typed as they stand there.
@Tag("ci")
class RecipesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\n(\\$ .*?)```");

    @TempDir
    private Path directory;

    /// A typed command.
    ///
    /// @param shown what it prints; `…` stands for anything
    private record Typed(String command, String shown) {
        /// A command that goes on in the background needs a moment to start. Its first output, if any, ends the wait.
        String script(int number) {
            String marker = "'@@" + number + "'";
            String untilOutput = "while [ \"$(tail -n 1 shown)\" = " + marker + " ]; do sleep 0.1; done\n";
            String wait = shown.isEmpty() ? "sleep 3\n" : untilOutput;
            return "echo " + marker + "\n" + command + "\n" + (command.endsWith("&") ? wait : "");
        }

        void assertShown(String output) {
            String wanted = Pattern.quote(shown).replace("…", "\\E(?s:.*)\\Q");
            assertTrue(output.matches(wanted), command + "\nprints\n" + output + "\nand not\n" + shown);
        }
    }

    @Test
    void everyRecipeWorksAsItStands() throws Exception {
        Path nginx = Prerequisites.program("nginx", "nginx-light");
        int member = Ports.free(1);
        int front = Ports.free(1);
        HttpServer service = service();
        try (ServerProcess _ = ServerProcess.start(
                "member",
                directory,
                Map.of(),
                List.of(
                        Image.current().program("etcd").toString(),
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-peer-urls=http://127.0.0.1:" + Ports.free(1),
                        "--listen-client-urls=http://127.0.0.1:" + member,
                        "--advertise-client-urls=http://127.0.0.1:" + member))) {
            V2Client client = new V2Client("http://127.0.0.1:" + member);
            Eventually.await("the member", LIMIT, () -> client.get("/health").ok());
            MemberWaits.published(client);
            prepare(nginx, front);
            wrapEtcdctl();
            try {
                List<Typed> typed = typed(Map.of(
                        // nginx connects to this example address
                        "10.0.0.2",
                        "127.0.0.2",
                        ":2379",
                        ":" + member,
                        ":8000",
                        ":" + service.getAddress().getPort()));
                assertFalse(typed.isEmpty());
                List<String> shown = type(typed, member);
                for (int i = 0; i < typed.size(); i++) {
                    typed.get(i).assertShown(shown.get(i));
                }
                V2Client nginxClient = new V2Client("http://127.0.0.1:" + front);
                Eventually.await(
                        "nginx to ask the service",
                        LIMIT,
                        () -> nginxClient.get("/").body(),
                        "hello"::equals);
            } finally {
                Command.run(directory, directory.resolve("bin/nginx").toString(), "-s", "stop");
            }
        } finally {
            service.stop(0);
        }
    }

    private static HttpServer service() throws IOException {
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 5);
                exchange.getResponseBody().write("hello".getBytes(StandardCharsets.US_ASCII));
            }
        });
        service.start();
        return service;
    }

    /// An nginx with the file that the recipe writes.
    private void prepare(Path nginx, int port) throws IOException {
        Files.writeString(directory.resolve("servers.conf"), "upstream web { server 127.0.0.1:1; }\n");
        Files.writeString(directory.resolve("nginx.conf"), """
                pid %1$s/nginx.pid;
                error_log %1$s/nginx.log;
                events {}
                http {
                    access_log off;
                    include %1$s/servers.conf;
                    server {
                        listen 127.0.0.1:%2$d;
                        location / { proxy_pass http://web; }
                    }
                }
                """.formatted(directory, port));
        Path program = Files.createDirectory(directory.resolve("bin")).resolve("nginx");
        Files.writeString(
                program, "#!/bin/sh\nexec %s -p %2$s -c %2$s/nginx.conf \"$@\"\n".formatted(nginx, directory));
        assertTrue(program.toFile().setExecutable(true));
        Command started = Command.run(directory, program.toString());
        assertEquals(0, started.exitCode(), started.errors());
    }

    /// Puts an etcdctl with timeouts for a busy host first on the recipes' PATH.
    private void wrapEtcdctl() throws IOException {
        Path etcdctl = Image.current().program("etcdctl");
        String timeouts = String.join(" ", Tool.ETCDCTL_TIMEOUTS);
        Path wrapper = directory.resolve("bin/etcdctl");
        Files.writeString(wrapper, "#!/bin/sh\nexec '%s' %s \"$@\"\n".formatted(etcdctl, timeouts));
        assertTrue(wrapper.toFile().setExecutable(true));
    }

    private List<Typed> typed(Map<String, String> ports) throws IOException {
        String text = Files.readString(Path.of(System.getProperty("muster.sources"), "docs/use/recipes.md"))
                .replace("/tmp/", directory + "/");
        for (Map.Entry<String, String> port : ports.entrySet()) {
            text = text.replace(port.getKey(), port.getValue());
        }
        List<Typed> typed = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            for (String part : block.group(1).split("(?m)^\\$ ", -1)) {
                if (!part.isEmpty()) {
                    typed.add(typed(part.lines().toList()));
                }
            }
        }
        return typed;
    }

    private static Typed typed(List<String> lines) {
        List<String> command = new ArrayList<>(List.of(lines.getFirst()));
        List<String> shown = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.startsWith("> ")) {
                command.add(line.substring(2));
            } else {
                shown.add(line);
            }
        }
        return new Typed(String.join("\n", command), String.join("\n", shown));
    }

    private List<String> type(List<Typed> typed, int member) throws IOException {
        StringBuilder script =
                new StringBuilder("exec >").append(directory.resolve("shown")).append(" 2>&1\n");
        for (int i = 0; i < typed.size(); i++) {
            script.append(typed.get(i).script(i));
        }
        Path file = Files.writeString(directory.resolve("typed"), script + "kill $(jobs -p)\n");
        Command.run(
                directory,
                Map.of(
                        "PATH",
                        directory.resolve("bin") + ":" + Image.current().home().resolve("bin") + ":"
                                + System.getenv("PATH"),
                        "ETCDCTL_ENDPOINTS",
                        "http://127.0.0.1:" + member),
                List.of("bash", file.toString()));
        String all = Files.readString(directory.resolve("shown"));
        return Pattern.compile("(?m)^@@\\d+\\n")
                .splitAsStream(all)
                .skip(1)
                .map(String::stripTrailing)
                .collect(Collectors.toList());
    }
}
