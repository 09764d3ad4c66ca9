package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.V3Command;
import io.muster.offline.Defragmentation;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/// `etcdutl defrag` and `etcdctl defrag --data-dir`. As in etcd, they print nothing on standard output.
final class DefragVerb {
    private static final Flag DATA_DIR = Flag.text("data-dir", "the member's data directory; required");

    private DefragVerb() {}

    static V3Command command(Terminal terminal) {
        return V3Command.leaf("defrag", "free unused disk space of a stopped member", "", List.of(DATA_DIR), run -> {
                    String dataDir = run.line().text(DATA_DIR);
                    if (dataDir.isEmpty()) {
                        throw SnapshotCommands.fault("required flag(s) \"data-dir\" not set");
                    }
                    run(dataDir, terminal);
                    return ExitCode.OK;
                })
                .printingText();
    }

    static void run(String dataDir, Terminal terminal) throws CommandFailure {
        DataDirCommands.silenceServerLog();
        try {
            switch (Defragmentation.run(Path.of(dataDir))) {
                case DEFRAGMENTED -> {}
                case NO_STORE -> terminal.printError("Nothing to defragment: " + dataDir + " has no v3 store yet.");
                case NOT_MIGRATED ->
                    terminal.printError("Not defragmented: " + dataDir + " has etcd's files, which stay unchanged for a"
                            + " rollback. The first start migrates the data without the unused space.");
            }
        } catch (IOException | UncheckedIOException | InvalidPathException | UnusableDataDir e) {
            throw SnapshotCommands.fault("Failed to defragment etcd data[" + dataDir + "] (" + Reason.of(e) + ")");
        }
    }
}
