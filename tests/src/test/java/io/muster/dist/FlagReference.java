package io.muster.dist;

import io.muster.dist.HelpText.Entry;
import io.muster.host.process.StartFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// Generates `docs/reference/flags.md` from the programs' help.
final class FlagReference {
    private static final String INTRODUCTION = """
            # Flag reference

            <!-- Generated from the programs' help by FlagReferenceTest. Run it with -Dgolden.update=true to update. -->

            Flags, environment variables and defaults of [etcd](#etcd), [discovery-server](#discovery-server),
            [node-agent](#node-agent), [coreos-cloudinit](#coreos-cloudinit), [etcdctl](#etcdctl), [fleetd](#fleetd),
            [fleetctl](#fleetctl), [locksmithd](#locksmithd) and [locksmithctl](#locksmithctl). Each program prints the
            same information with `--help`. `etcdutl` has the commands [snapshot status](#v3-snapshot-status),
            [snapshot restore](#v3-snapshot-restore), [hashkv and defrag](../use/etcdctl.md#etcdutl).""";

    /// Flags, variables, paths and placeholders, which Markdown must not interpret.
    private static final Pattern CODE = Pattern.compile(
            "(?<=^|[ (])(?:--|-[a-z]|/\\w|[^ (]*[_<$*=\\[]|https?://)" + "(?:[^ ]*[^ ,;:.)])?(?=[,;:.)]*(?: |$))");

    private final List<String> blocks = new ArrayList<>(List.of(INTRODUCTION));

    private FlagReference() {}

    static String markdown() throws ReflectiveOperationException, StartFailure {
        FlagReference page = new FlagReference();
        page.etcd();
        page.discoveryServer();
        page.nodeAgent();
        page.cloudinit();
        page.etcdctl();
        page.fleetd();
        page.fleetctl();
        page.locksmith();
        return String.join("\n\n", page.blocks) + "\n";
    }

    private void etcd() throws ReflectiveOperationException, StartFailure {
        blocks.add("## etcd");
        blocks.add("Runs a member or a proxy. Also installed as `etcd2` and `keyspace-server`."
                + " Flags take one or two dashes.");
        List<Entry> flags = ProgramHelp.etcd("--help").from("  --name").entries(HelpText.ETCD);
        table("Flag", flags, variable("ETCD_"));

        blocks.add("### etcd --compat=0.4");
        blocks.add("These flags are added, or replace those above.");
        List<Entry> v04 =
                ProgramHelp.etcd("--compat=0.4", "--help").from("  --name").entries(HelpText.ETCD);
        table("Flag", without(v04, flags), variable("ETCD_"));
        blocks.add("Flag aliases: " + aliases("-", "shortcuts"));
        blocks.add("Additional environment variables: " + aliases("", "variables"));
    }

    private static String aliases(String prefix, String kind) throws ReflectiveOperationException {
        return ProgramHelp.etcd04Aliases(kind).entrySet().stream()
                .map(alias -> "`" + prefix + alias.getKey() + "` (`--" + alias.getValue() + "`)")
                .collect(Collectors.joining(", ", "", "."));
    }

    private void discoveryServer() throws ReflectiveOperationException {
        CommandSpec server = ProgramHelp.discoveryServer();
        blocks.add("## discovery-server");
        paragraph(description(server));
        table("Flag", HelpText.options(server), variable("DISC_"));
    }

    private void nodeAgent() throws ReflectiveOperationException {
        CommandSpec agent = ProgramHelp.nodeAgent();
        blocks.add("## node-agent");
        paragraph(description(agent));
        blocks.add("### node-agent validate, explain and schema");
        usage(ProgramHelp.validate().section("Validation commands:").text());

        List<CommandSpec> commands = agent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .toList();
        List<Entry> shared = userDataFlags();
        List<String> sharing = new ArrayList<>();
        for (CommandSpec command : commands) {
            List<Entry> options = HelpText.options(command);
            blocks.add("### node-agent " + command.name());
            paragraph(description(command));
            for (ArgSpec argument : command.positionalParameters()) {
                blocks.add(code(argument.paramLabel()) + ": " + prose(HelpText.description(argument)) + ".");
            }
            if (options.containsAll(shared)) {
                sharing.add(code(command.name()));
                blocks.add("Accepts the [user-data flags](#user-data-flags).");
                options = without(options, shared);
            }
            table("Flag", options, _ -> "");
        }
        blocks.add("### User-data flags");
        blocks.add("Shared by " + String.join(", ", sharing) + ".");
        table("Flag", shared, _ -> "");
    }

    private static List<Entry> userDataFlags() throws ReflectiveOperationException {
        CommandLine apply =
                Objects.requireNonNull(ProgramHelp.nodeAgent().subcommands().get("apply"));
        return HelpText.options(apply.getCommandSpec());
    }

    private void cloudinit() throws ReflectiveOperationException {
        HelpText help = ProgramHelp.cloudinit();
        blocks.add("## coreos-cloudinit");
        paragraph(help.section("Usage:").text());
        Map<String, String> descriptions =
                userDataFlags().stream().collect(Collectors.toMap(Entry::name, Entry::description));
        List<Entry> flags = help.entries(HelpText.CLOUDINIT).stream()
                .map(flag -> new Entry(flag.names(), flag.defaultValue(), descriptions.getOrDefault(flag.name(), "")))
                .toList();
        table("Flag", flags, _ -> "");
    }

    private void etcdctl() throws ReflectiveOperationException {
        HelpText help = ProgramHelp.etcdctl(Map.of(), "help");
        blocks.add("## etcdctl");
        paragraph(help.firstLine());
        blocks.add(
                "These are the options and commands for v2. [Those for v3](#etcdctl-with-etcdctl_api3) follow them.");
        usage(help.section("Usage:").text());
        etcdctlOptions(help, " for v2");
        paragraph("Options take precedence over environment variables. "
                + help.from("Exit codes for v2:").firstLine());
        for (String heading : List.of("Commands for v2:", "Commands for both:")) {
            for (Entry command : help.commands(heading)) {
                if (!command.names().equals("help")) {
                    etcdctlCommand(command.names(), "###");
                }
            }
        }

        HelpText v3 = ProgramHelp.etcdctl(Map.of("ETCDCTL_API", "3"), "--help");
        blocks.add("### etcdctl with ETCDCTL_API=3");
        paragraph(v3.firstLine());
        usage(v3.section("Usage:").text());
        etcdctlOptions(v3, "");
        paragraph(v3.from("Exit codes:").firstLine());
        for (Entry command : v3.commands()) {
            v3Command(command.names());
        }
    }

    private void v3Command(String path) throws ReflectiveOperationException {
        HelpText help = ProgramHelp.etcdctl(Map.of("ETCDCTL_API", "3"), "help " + path);
        for (Entry command : help.commands()) {
            v3Command(path + " " + command.names());
        }
        if (help.commands().isEmpty()) {
            String summary = help.firstLine().split(": ", 2)[1];
            blocks.add("#### v3 " + path);
            paragraph(Character.toUpperCase(summary.charAt(0)) + summary.substring(1) + ".");
            usage(help.section("Usage:").text());
            table("Flag", help.section("Command options:").entries(HelpText.ETCDCTL), _ -> "");
        }
    }

    private void etcdctlOptions(HelpText help, String api) {
        List<String> variables =
                List.of(help.from("Environment" + api + ":").text().split("\\W+", -1));
        table(
                "Flag",
                help.section("Options" + api + ":").entries(HelpText.ETCDCTL),
                variable("ETCDCTL_").andThen(name -> variables.contains(name) ? name : ""));
    }

    private void etcdctlCommand(String path, String level) throws ReflectiveOperationException {
        HelpText help = ProgramHelp.etcdctl(Map.of(), "help " + path);
        String summary = help.firstLine().split(": ", 2)[1];
        blocks.add(level + " etcdctl " + path);
        paragraph(Character.toUpperCase(summary.charAt(0)) + summary.substring(1) + ".");
        for (Entry command : help.commands()) {
            etcdctlCommand(path + " " + command.names(), level + "#");
        }
        if (help.commands().isEmpty()) {
            usage(help.section("Usage:").text());
            table("Flag", help.section("Command options:").entries(HelpText.ETCDCTL), _ -> "");
            help.text().lines().filter(line -> line.startsWith("If <value>")).forEach(this::paragraph);
        }
    }

    private void fleetd() throws ReflectiveOperationException {
        HelpText help = ProgramHelp.fleetd();
        blocks.add("## fleetd");
        table("Flag", help.section("usage:").entries(HelpText.FLEETCTL), _ -> "");
        blocks.add("Settings are `name=value` lines in the configuration file. Environment variables take precedence.");
        table("Setting", help.section("Settings").entries(HelpText.SETTING), variable("FLEET_"));
    }

    private void fleetctl() throws ReflectiveOperationException {
        HelpText help = ProgramHelp.fleetctl("help");
        blocks.add("## fleetctl");
        paragraph(help.firstLine());
        usage(help.section("Usage:").text());
        table("Flag", help.section("Global options").entries(HelpText.FLEETCTL), variable("FLEETCTL_"));
        for (Entry command : help.commands()) {
            if (!List.of("help", "version").contains(command.names())) {
                HelpText own = ProgramHelp.fleetctl("help", command.names());
                blocks.add("### fleetctl " + command.names());
                paragraph(own.firstLine());
                usage(own.section("Usage:").text());
                table("Flag", own.section("Options:").entries(HelpText.FLEETCTL), _ -> "");
            }
        }
    }

    private void locksmith() throws ReflectiveOperationException {
        HelpText daemon = ProgramHelp.locksmith("Locksmithd");
        blocks.add("## locksmithd");
        paragraph(daemon.firstLine());
        table("Flag", daemon.section("Options").entries(HelpText.ETCDCTL), variable("LOCKSMITHD_"));
        table("Environment variable", daemon.section("Environment:").entries(HelpText.SETTING), _ -> "");

        HelpText client = ProgramHelp.locksmith("Locksmithctl");
        blocks.add("## locksmithctl");
        paragraph(client.firstLine());
        usage(client.section("Usage:").text());
        table("Command", client.commands(), _ -> "");
        table("Flag", client.section("Options").entries(HelpText.ETCDCTL), variable("LOCKSMITHCTL_"));
    }

    private static Function<Entry, String> variable(String prefix) {
        return entry -> List.of("help", "version").contains(entry.name())
                ? ""
                : prefix + entry.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static String description(CommandSpec command) {
        return String.join(" ", command.usageMessage().description()).replace("%n", "");
    }

    private static List<Entry> without(List<Entry> entries, Collection<Entry> others) {
        return entries.stream().filter(entry -> !others.contains(entry)).toList();
    }

    private void paragraph(String text) {
        blocks.add(text.lines().map(FlagReference::prose).collect(Collectors.joining("\n")));
    }

    private void usage(String text) {
        blocks.add("```text\n" + text.stripTrailing().stripIndent() + "\n```");
    }

    /// Adds a table without the columns that are empty in every row.
    private void table(String kind, List<Entry> entries, Function<Entry, String> variable) {
        if (entries.isEmpty()) {
            return;
        }
        List<List<String>> rows = entries.stream()
                .map(entry -> List.of(
                        code(entry.names()).replace(", -", "`, `-"),
                        code(variable.apply(entry)),
                        entry.defaultValue().contains(" ") ? prose(entry.defaultValue()) : code(entry.defaultValue()),
                        prose(entry.description())))
                .toList();
        List<Integer> columns = IntStream.range(0, 4)
                .filter(column -> rows.stream().anyMatch(row -> !row.get(column).isEmpty()))
                .boxed()
                .toList();
        Stream<List<String>> header = Stream.of(
                List.of(kind, "Environment variable", "Default", "Description"), List.of("---", "---", "---", "---"));
        blocks.add(Stream.concat(header, rows.stream())
                .map(row -> columns.stream()
                        .map(column -> row.get(column).replace("|", "\\|"))
                        .collect(Collectors.joining(" | ", "| ", " |")))
                .collect(Collectors.joining("\n")));
    }

    private static String prose(String text) {
        return CODE.matcher(text).replaceAll("`$0`");
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }
}
