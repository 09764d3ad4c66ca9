package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The command `import`.
record Importer(Cluster cluster, Terminal terminal) {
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
        for (int done = 0; done < steps.size(); done++) {
            if (!dryRun) {
                perform(steps.get(done), done, steps.size());
            }
            terminal.out().print(steps.get(done) + "\n");
        }
        terminal.out()
                .print((dryRun ? "would import " : "imported ") + steps.size() + " keys, " + plan.unchanged()
                        + " already have their value\n");
        return ExitCode.OK;
    }

    private void perform(ImportPlan.Step step, int done, int all) throws CommandFailure {
        try {
            KeysResponse.to(CompactForm.request(step.command()), cluster);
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
