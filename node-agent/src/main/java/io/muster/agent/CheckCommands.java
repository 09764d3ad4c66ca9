package io.muster.agent;

import io.muster.cloudconfig.schema.Explanation;
import io.muster.cloudconfig.schema.JsonSchema;
import io.muster.common.os.StandardOutput;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The commands that only check user-data: `validate`, `explain` and `schema`.
///
/// Editors and build servers run them often, so they must start fast. They load neither picocli nor the server,
/// and the launcher gives them their own class path and class-data archive.
final class CheckCommands {
    static final List<String> NAMES = List.of("validate", "explain", "schema");
    static final String USAGE = """
            Validation commands:
              validate [OPTIONS] FILE...  validate user-data; - reads stdin
                --format=text|json|sarif  output format
                --scope=all|coreos        coreos skips the keys that cloud-init owns
                --strict                  exit with 2 when there are warnings
                --private-ipv4=IP, --public-ipv4=IP, --private-ipv6=IP, --public-ipv6=IP
                                          machine addresses; missing ones are reported
                --machines=N              number of machines, to check the cluster size
                --online                  query the discovery service for the size
              explain [KEY | CODE]        describe a key (coreos.etcd2) or finding code
              schema                      print the JSON Schema for editors
            Exit codes of validate: 0 no errors, 1 errors, 2 warnings with --strict or an
            invalid command line.
            """;

    private final PrintWriter out;
    private final PrintWriter err;

    private CheckCommands(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        StandardOutput output = StandardOutput.install(true);
        PrintWriter out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, false, StandardCharsets.UTF_8);
        int status = run(List.of(args), out, err);
        out.flush();
        err.flush();
        System.exit(output.exitCode(status));
    }

    /// Whether a command line names one of these commands.
    static boolean knows(List<String> args) {
        return !args.isEmpty() && NAMES.contains(args.getFirst());
    }

    /// Runs one command line and returns the exit code.
    static int run(List<String> args, PrintWriter out, PrintWriter err) {
        return new CheckCommands(out, err).run(args.getFirst(), args.subList(1, args.size()));
    }

    private int run(String command, List<String> args) {
        try {
            if (args.contains("--help") || args.contains("-h")) {
                out.print(USAGE);
                return 0;
            }
            return switch (command) {
                case "validate" -> new ValidateCommand(ValidateArguments.read(args), out).run();
                case "explain" -> explain(args);
                default -> schema(args);
            };
        } catch (InvalidArguments e) {
            err.println("node-agent: %s; see node-agent %s --help".formatted(e.getMessage(), command));
            return 2;
        } catch (CommandFailed e) {
            err.println("node-agent: " + e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private int explain(List<String> args) throws InvalidArguments {
        if (args.isEmpty()) {
            out.print(Explanation.overview());
            return 0;
        }
        if (args.size() > 1) {
            throw new InvalidArguments("explain takes one key or code; omit '%s'".formatted(args.get(1)));
        }
        return switch (Explanation.of(args.getFirst())) {
            case Explanation.Answer.Known known -> {
                out.print(known.text());
                yield 0;
            }
            case Explanation.Answer.Unknown unknown -> {
                err.println("node-agent: " + unknown.reason());
                yield 1;
            }
        };
    }

    private int schema(List<String> args) throws InvalidArguments {
        if (!args.isEmpty()) {
            throw new InvalidArguments("schema takes no arguments; omit '%s'".formatted(args.getFirst()));
        }
        out.print(JsonSchema.text());
        return 0;
    }
}
