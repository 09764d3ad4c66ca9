package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The steps of `docs/use/v2-to-v3.md` that move a Patroni cluster from v2 to v3.
final class PatroniGuide {
    private static final Pattern STEP = Pattern.compile("(?ms)^\\d\\. On (one|every) node.*?```\\n(.*?) *```");

    private PatroniGuide() {}

    record Step(boolean onEveryNode, List<String> commands) {
        /// @param endpoints the members' client URLs
        void run(List<PatroniNode> nodes, String endpoints) throws IOException {
            for (String command : commands) {
                for (PatroniNode node : onEveryNode ? nodes : nodes.subList(0, 1)) {
                    switch (command) {
                        case "systemctl stop patroni" -> node.stop();
                        case "systemctl start patroni" -> node.start();
                        default -> type(command, node, endpoints);
                    }
                }
            }
        }
    }

    static List<Step> steps() throws IOException {
        String text = Files.readString(Path.of(System.getProperty("muster.sources"), "docs/use/v2-to-v3.md"));
        return STEP.matcher(text)
                .results()
                .map(step -> new Step(
                        step.group(1).equals("every"),
                        step.group(2).lines().map(String::strip).toList()))
                .toList();
    }

    private static void type(String command, PatroniNode node, String endpoints) {
        String adapted = command.replace("batman", node.scope())
                .replace(":8008", ":" + node.apiPort())
                .replace("/etc/patroni/config.yml", node.config().toString());
        Command typed = Command.run(
                node.directory(),
                Map.of(
                        "PATH",
                        Image.current().home().resolve("bin") + ":" + System.getenv("PATH"),
                        "ETCDCTL_ENDPOINTS",
                        endpoints,
                        "ETCDCTL_COMMAND_TIMEOUT",
                        "60s",
                        "no_proxy",
                        "127.0.0.1"),
                List.of("sh", "-c", adapted),
                Duration.ofMinutes(3));
        assertEquals(0, typed.exitCode(), adapted + "\n" + typed.output() + typed.errors());
    }
}
