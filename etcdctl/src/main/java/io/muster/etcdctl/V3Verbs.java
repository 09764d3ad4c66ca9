package io.muster.etcdctl;

import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.v3.StandardCommands;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import io.muster.etcdctl.v3.V3Program;
import java.util.ArrayList;
import java.util.List;

/// The table of all v3 commands.
final class V3Verbs {
    private V3Verbs() {}

    static V3Program program(Terminal terminal, V3Host host) {
        return new V3Program(
                "etcdctl",
                "etcdctl with ETCDCTL_API=3 is a command-line client for the etcd v3 API.",
                all(terminal),
                V3Options.FLAGS,
                host);
    }

    static List<V3Command> all(Terminal terminal) {
        List<V3Command> commands = new ArrayList<>(StandardCommands.all());
        commands.add(SnapshotVerbs.group(terminal));
        commands.add(MigrateVerb.command());
        commands.add(V3Command.leaf(
                        "completion",
                        "print a shell completion script for commands, options and keys",
                        "<bash or zsh>",
                        List.of(),
                        run -> {
                            run.expect(1, 1, "completion needs a shell: bash or zsh");
                            terminal.out().print(Completion.script(run.words().getFirst(), all(terminal)));
                            return ExitCode.OK;
                        })
                .printingText());
        return commands;
    }
}
