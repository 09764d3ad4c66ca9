package io.muster.etcdctl;

import io.muster.embedded.FaultProxy;
import io.muster.testing.Eventually;
import io.muster.testing.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The sessions in `transcripts/*.txt`, each with a fresh member. Lines are `# remark`, `await expiry of KEY` and
/// `$ etcdctl words` with blanks in single quotes. The output follows, with standard error after `! `, then the exit
/// code unless it is 0. Expiration times and the last two digits of a remaining TTL are masked.
class TranscriptTest {
    private static final Path TRANSCRIPTS = Path.of("src/test/resources/transcripts");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(TRANSCRIPTS)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void sessionRunsAsWritten(Path file) throws IOException {
        var told = new StringBuilder();
        try (FaultProxy member = FaultProxy.start()) {
            for (String line : Files.readAllLines(file)) {
                if (line.startsWith("# ")) {
                    told.append(told.isEmpty() ? "" : "\n").append(line).append('\n');
                } else if (line.startsWith("await expiry of ")) {
                    told.append(line).append('\n');
                    Eventually.await(
                            "the key to expire", () -> run(member, "get " + line.substring("await expiry of ".length()))
                                    .contains("Key not found"));
                } else if (line.startsWith("$ etcdctl")) {
                    told.append(line).append('\n').append(run(member, line.substring(9)));
                }
            }
        }
        Golden.check(file, told.toString());
    }

    private static String run(FaultProxy member, String line) {
        List<String> args = new ArrayList<>();
        Matcher words = WORD.matcher(line);
        while (words.find()) {
            String quoted = words.group(1);
            args.add(quoted != null ? quoted : words.group(2));
        }
        CommandLine ran = CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", member.url()), "", args);
        String text = ran.out()
                + ran.err().lines().map(e -> "! " + e + "\n").reduce("", String::concat)
                + (ran.exitCode() == 0 ? "" : "[exit " + ran.exitCode() + "]\n");
        return text.replace(member.url(), "http://MEMBER")
                .replaceAll("(\"expiration\":\")[-0-9T:.]+Z", "$1TIME")
                .replaceAll("((?:TTL: |\"ttl\":)\\d)\\d\\d", "$1xx");
    }
}
