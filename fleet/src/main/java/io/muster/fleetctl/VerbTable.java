package io.muster.fleetctl;

import static io.muster.fleetctl.Options.BLOCK_ATTEMPTS;
import static io.muster.fleetctl.Options.FULL;
import static io.muster.fleetctl.Options.NO_BLOCK;
import static io.muster.fleetctl.Options.NO_LEGEND;
import static io.muster.fleetctl.Options.REPLACE;
import static io.muster.fleetctl.Options.SSH_PORT;

import io.muster.common.flags.Flag;
import java.util.List;
import java.util.Set;

/// All verbs, and the help about them.
final class VerbTable {
    private static final List<Flag> RAISING = List.of(REPLACE, NO_BLOCK, BLOCK_ATTEMPTS);
    private static final List<Flag> LOWERING = List.of(NO_BLOCK, BLOCK_ATTEMPTS);
    private static final List<Flag> MOVING = List.of(Options.DRY_RUN, NO_LEGEND, NO_BLOCK, BLOCK_ATTEMPTS);

    static final List<Verb> ALL = List.of(
            new Verb(
                    "cat",
                    "UNIT",
                    "Print the contents of a submitted unit file",
                    "retrieving unit",
                    List.of(),
                    ListVerbs::cat),
            new Verb(
                    "destroy",
                    "UNIT...",
                    "Stop units and remove them from the cluster",
                    "destroying units",
                    LOWERING,
                    StateVerbs::destroy),
            new Verb(
                    "drain",
                    "MACHINE",
                    "Cordon a machine and reschedule its units",
                    "moving units",
                    MOVING,
                    MoveVerbs::drain),
            new Verb(
                    "fd-forward",
                    "SOCKET",
                    "Proxy stdin and stdout to a Unix socket",
                    "forwarding",
                    List.of(),
                    RemoteVerbs::forward),
            new Verb(
                    "journal",
                    "UNIT",
                    "Print the journal of a unit",
                    "retrieving unit",
                    List.of(Options.LINES, Options.FOLLOW, Options.OUTPUT, Options.SUDO, SSH_PORT),
                    RemoteVerbs::journal),
            new Verb(
                    "list-machines",
                    "",
                    "List the machines in the cluster",
                    "retrieving list of active machines",
                    List.of(FULL, NO_LEGEND, Options.MACHINE_FIELDS),
                    ListVerbs::machines),
            new Verb(
                    "list-unit-files",
                    "",
                    "List the submitted unit files",
                    "retrieving list of units from repository",
                    List.of(FULL, NO_LEGEND, Options.FILE_FIELDS),
                    ListVerbs::files),
            new Verb(
                    "list-units",
                    "",
                    "List the scheduled units and their state",
                    "retrieving list of units from repository",
                    List.of(FULL, NO_LEGEND, Options.UNIT_FIELDS),
                    ListVerbs::units),
            new Verb("load", "UNIT...", "Schedule and load units", "loading units", RAISING, StateVerbs::load),
            new Verb(
                    "rebalance",
                    "",
                    "Reschedule units to balance their number across machines",
                    "moving units",
                    MOVING,
                    MoveVerbs::rebalance),
            new Verb(
                    "restart",
                    "UNIT...",
                    "Restart units on their machines",
                    "restarting units",
                    List.of(BLOCK_ATTEMPTS),
                    StateVerbs::restart),
            new Verb(
                    "ssh",
                    "MACHINE|UNIT [COMMAND]",
                    "Run a command or a shell on a machine",
                    "finding machine",
                    List.of(Options.MACHINE, Options.UNIT, Options.FORWARD_AGENT, SSH_PORT),
                    RemoteVerbs::ssh),
            new Verb("start", "UNIT...", "Start units", "starting units", RAISING, StateVerbs::start),
            new Verb(
                    "status",
                    "UNIT...",
                    "Print the systemd status of units",
                    "retrieving unit",
                    List.of(SSH_PORT),
                    RemoteVerbs::status),
            new Verb(
                    "stop",
                    "UNIT...",
                    "Stop units but keep them loaded on their machines",
                    "stopping units",
                    LOWERING,
                    StateVerbs::stop),
            new Verb(
                    "submit",
                    "UNIT...",
                    "Upload unit files without scheduling them",
                    "creating units",
                    List.of(REPLACE),
                    StateVerbs::submit),
            new Verb(
                    "uncordon",
                    "MACHINE",
                    "Make a drained machine schedulable again",
                    "opening machine",
                    List.of(),
                    MoveVerbs::uncordon),
            new Verb(
                    "unload",
                    "UNIT...",
                    "Stop and unschedule units, keeping their unit files",
                    "unloading units",
                    LOWERING,
                    StateVerbs::unload));

    private static final Set<String> ADDED = Set.of("drain", "rebalance", "uncordon");

    private VerbTable() {}

    /// The verb with this name, or with this beginning if no other has it. What the original lacks takes no beginning
    /// from a verb that it has.
    static Verb named(String word) throws CommandFailure {
        List<Verb> found =
                ALL.stream().filter(verb -> verb.name().startsWith(word)).toList();
        for (Verb verb : found) {
            if (verb.name().equals(word) || found.size() == 1) {
                return verb;
            }
        }
        List<Verb> older =
                found.stream().filter(verb -> !ADDED.contains(verb.name())).toList();
        if (older.size() == 1) {
            return older.getFirst();
        }
        throw new CommandFailure(
                "unknown command \"" + word + "\" for \"fleetctl\"\n" + "Run \"fleetctl help\" for the commands.");
    }

    static String help() {
        StringBuilder text = new StringBuilder("""
                fleetctl manages systemd units across a fleet cluster.

                Usage:
                  fleetctl [OPTION...] COMMAND [ARGUMENT...]

                Commands:
                """);
        for (Verb verb : ALL) {
            text.append(String.format("  %-16s %s%n", verb.name(), verb.about()));
        }
        text.append(String.format("  %-16s %s%n", "help", "Show this help, or the help for a command"));
        text.append(String.format("  %-16s %s%n", "version", "Print the version"));
        return text.append(globalOptions()).toString();
    }

    static String help(Verb verb) {
        StringBuilder text = new StringBuilder(
                verb.about() + ".\n\nUsage:\n  fleetctl " + verb.name() + " [OPTION...] " + verb.words() + "\n");
        if (!verb.flags().isEmpty()) {
            text.append("\nOptions:\n");
            verb.flags().forEach(flag -> text.append(help(flag)));
        }
        return text.append(globalOptions()).toString();
    }

    private static String help(Flag flag) {
        String names = (flag.names().size() > 1 ? "-" + flag.names().getLast() + ", " : "") + "--" + flag.name();
        String shown = flag.isSwitch() || flag.defaultValue().isEmpty() ? "" : " (default " + flag.defaultValue() + ")";
        return String.format("  %-30s %s%s%n", flag.isSwitch() ? names : names + "=VALUE", flag.summary(), shown);
    }

    private static String globalOptions() {
        StringBuilder text = new StringBuilder("\nGlobal options (environment: FLEETCTL_<OPTION>):\n");
        Options.GLOBAL.forEach(flag -> text.append(help(flag)));
        return text.toString();
    }
}
