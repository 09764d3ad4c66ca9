package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The command `import`.
record Importer(Cluster cluster, Terminal terminal) {
    private static final Pattern IN_ORDER_NAME = Pattern.compile("[0-9]{20}");

    /// Writes the file's content below a key.
    ExitCode load(Subcommand.Import wanted) throws CommandFailure {
        boolean dryRun = wanted.dryRun();
        ImportPlan plan = new ImportPlan(wanted, this::present);
        if (!plan.conflicts().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    String.join("\n", plan.conflicts()) + "\nno key was changed: remove these keys first");
        }
        List<ImportPlan.Step> steps = plan.steps();
        long index = 0;
        for (int done = 0; done < steps.size(); done++) {
            if (!dryRun) {
                index = perform(steps.get(done), done, steps.size());
            }
            terminal.out().print(steps.get(done) + "\n");
        }
        terminal.out()
                .print((dryRun ? "would import " : "imported ") + steps.size() + " keys, " + plan.unchanged()
                        + " already have their value\n");
        if (!dryRun) {
            warnOfInOrderKeys(steps, index);
        }
        return ExitCode.OK;
    }

    // The server names an in-order key after its index, which an import does not restore.
    private void warnOfInOrderKeys(List<ImportPlan.Step> steps, long index) {
        String newest = "%020d".formatted(index);
        steps.stream()
                .map(ImportPlan.Step::key)
                .filter(key -> IN_ORDER_NAME.matcher(key.name()).matches()
                        && key.name().compareTo(newest) > 0)
                .map(Key::parent)
                .distinct()
                .forEach(directory -> terminal.printError("warning: " + directory
                        + " has in-order keys above this cluster's index " + index
                        + ": new ones will sort before them, or fail with error 105 if the name is taken;"
                        + " consume them before you add more, or restore a snapshot, which keeps the index"));
    }

    /// Returns the index of the change.
    private long perform(ImportPlan.Step step, int done, int all) throws CommandFailure {
        try {
            return KeysResponse.to(CompactForm.request(step.command()), cluster).storeIndex();
        } catch (CommandFailure e) {
            terminal.printError("stopped at " + step.key() + ": " + done + " of " + all
                    + " keys are imported; run the same command again for the rest");
            throw e;
        }
    }

    private @Nullable Subtree present(Key key) throws CommandFailure {
        try {
            HttpResponse reply = cluster.ask(HttpRequest.of(V2Request.of(recursive(key))));
            Reply read = KeysResponse.read(reply);
            return KeysResponse.isRefusal(read, ErrorCode.KEY_NOT_FOUND)
                    ? null
                    : Subtree.of(KeysResponse.of(read, reply).event().node());
        } catch (ClusterUnavailable e) {
            throw e.asError(ExitCode.SERVER_ERROR);
        }
    }

    private static Read recursive(Key key) {
        return new Read(key, true, true, Read.Consistency.LINEARIZABLE);
    }
}
