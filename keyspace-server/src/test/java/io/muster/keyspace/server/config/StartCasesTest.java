package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// What command lines come to: the configuration, or exit code and words. Each case of the file is a line such as
/// `$ ETCD_NAME=a etcd --debug` and below it what is expected.
class StartCasesTest {
    private static final Path CASES = Path.of("src/test/resources/starts.txt");

    @Test
    void commandLinesComeToWhatIsWrittenDown() throws IOException {
        String before = Files.readString(CASES);
        String actual = before.lines()
                .filter(line -> line.startsWith("$ ") || line.startsWith("#"))
                .map(line -> line.startsWith("#") ? line : line + "\n" + run(line.substring(2)))
                .collect(Collectors.joining("\n\n", "", "\n"));
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(CASES, actual);
        }

        assertEquals(Files.readString(CASES), actual);
    }

    private static String run(String line) {
        Map<String, String> variables = new LinkedHashMap<>();
        List<String> words = new ArrayList<>(Arrays.asList(line.split(" ", -1)));
        while (!words.getFirst().equals("etcd")) {
            String[] variable = words.removeFirst().split("=", 2);
            variables.put(variable[0], variable[1]);
        }
        words.removeFirst();
        try {
            return switch (Invocation.of(words, variables)) {
                case Invocation.Print print ->
                    "prints " + print.text().lines().findFirst().orElse("");
                case Invocation.Check check -> "checks " + check.config().name();
                case Invocation.Serve serve -> String.join("\n", describe(serve.config()));
            };
        } catch (StartFailure failure) {
            return "exit " + failure.exitCode() + "\n"
                    + String.valueOf(failure.getMessage()).stripTrailing().replaceAll("(?m)^$", ".");
        }
    }

    private static List<String> describe(ServerConfig config) {
        List<String> lines = new ArrayList<>(List.of(
                "name " + config.name() + ", data " + config.dataDir() + ", talks " + config.dialect(),
                "clients " + config.addresses().listenClients() + " told " + config.clientUrls(),
                "peers " + config.addresses().listenPeers() + " told " + config.peerUrls(),
                "heartbeat " + config.raft().heartbeat().toMillis() + " election "
                        + config.raft().election().toMillis() + " snapshots after "
                        + config.raft().snapshotCount(),
                "founding " + founding(config.source()) + (config.joining() ? ", joining" : "")));
        config.logging().notices().forEach(notice -> lines.add("info " + notice));
        config.logging().warnings().forEach(warning -> lines.add("warn " + warning));
        return lines;
    }

    private static String founding(ClusterSource founding) {
        return switch (founding) {
            case ClusterSource.Listed listed -> listed.cluster().format();
            case ClusterSource.Alone alone -> "alone " + alone.cluster().format();
            case ClusterSource.Discovery discovered -> "by " + discovered.url() + " through " + discovered.proxy();
            case ClusterSource.Token token ->
                "by token " + token.token() + " at " + token.etcd() + " as '"
                        + token.etcd().user() + "' within "
                        + token.etcd().limits().answer().toMillis() + " ms";
            case ClusterSource.DnsRecords recorded ->
                "by the records of " + recorded.domain() + ", token " + recorded.token();
            case ClusterSource.V04Peers first ->
                "as in 0.4, by " + first.discovery() + " or " + first.peers() + ", " + first.rounds() + " rounds "
                        + first.pause().toMillis() + " ms apart";
        };
    }
}
