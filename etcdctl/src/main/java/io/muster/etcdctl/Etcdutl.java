package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import io.muster.common.os.StandardOutput;
import io.muster.etcdctl.v3.StandardCommands;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import io.muster.etcdctl.v3.V3Program;
import java.io.FileDescriptor;
import java.io.PrintStream;
import java.util.List;

/// `etcdutl`: the commands of `etcdctl` that work on files, under the name that etcd 3.5 and 3.6 use.
public final class Etcdutl {
    private static final Flag DATA_DIR = Flag.text("data-dir", "ignored");
    private static final Flag TIMEOUT = Flag.duration("timeout", "10s", "ignored; no command waits for a file lock");

    private Etcdutl() {}

    public static void main(String[] args) throws InterruptedException {
        StandardOutput output = StandardOutput.install(false);
        PrintStream err = Etcdctl.stream(FileDescriptor.err);
        Terminal terminal = new Terminal(System.in, System.out, err, Palette.ofProcess());
        ExitCode code = ExitCode.BAD_ARGUMENTS;
        try {
            code = perform(List.of(args), terminal);
        } catch (CommandFailure e) {
            terminal.printError(e.lines());
            code = e.code();
        } catch (OutOfMemoryError e) {
            terminal.printError("Error: the data does not fit in the heap: raise it with MUSTER_JAVA_OPTS=-Xmx<size>");
        }
        System.out.flush();
        err.flush();
        Runtime.getRuntime().halt(output.exitCode(code.number()));
    }

    private static V3Command refused(String name, List<Flag> flags, String reason) {
        return V3Command.leaf(name, "not supported: " + reason, "", flags, _ -> {
            throw SnapshotCommands.fault("etcdutl " + name + " is not supported: " + reason);
        });
    }

    static ExitCode perform(List<String> args, Terminal terminal) throws CommandFailure, InterruptedException {
        List<V3Command> commands = List.of(
                V3Command.group(
                        "snapshot",
                        "inspect and restore snapshots",
                        SnapshotVerbs.status(terminal),
                        SnapshotVerbs.restore(terminal)),
                HashKvVerb.command(terminal),
                DefragVerb.command(terminal),
                refused(
                        "migrate",
                        List.of(DATA_DIR, Flag.text("target-version", "ignored"), Flag.toggle("force", "ignored")),
                        "Muster's files have no storage version of etcd; to go back to etcd, restore a snapshot there"),
                StandardCommands.version("etcdutl"));
        V3Host host = new V3Host(System.getenv(), terminal, true);
        return new V3Program(
                        "etcdutl",
                        "etcdutl works on snapshot files and data directories, without a running member.",
                        commands,
                        List.of(V3Options.WRITE_OUT, TIMEOUT),
                        host)
                .run(host.exact(args));
    }
}
