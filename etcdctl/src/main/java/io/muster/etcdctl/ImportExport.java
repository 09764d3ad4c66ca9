package io.muster.etcdctl;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The commands `export` and `import`: a part of the keyspace as a readable file. Hidden keys are omitted.
record ImportExport(Cluster cluster, Terminal terminal) {
    /// Writes everything below a directory.
    ///
    /// @param file the target; empty for standard output
    ExitCode export(Key key, DocumentFormat format, String file) throws CommandFailure {
        Node node = KeysResponse.to(HttpRequest.of(V2Request.of(recursive(key))), cluster)
                .event()
                .node();
        if (!node.dir()) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, key + ": is a key with a value, not a directory; use get");
        }
        String text = format.write(Subtree.of(node).document());
        if (file.isEmpty()) {
            terminal.out().print(text);
            return ExitCode.OK;
        }
        try (FileChannel channel = FileChannel.open(
                Path.of(file), Set.of(CREATE, TRUNCATE_EXISTING, WRITE), SnapshotCommands.FOR_OWNER_ALONE)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot write " + Reason.of(Path.of(file), e));
        }
        return ExitCode.OK;
    }

    /// Writes the file's content below a key.
    ///
    /// @param dryRun only print the changes
    ExitCode load(Key key, Subtree wanted, boolean dryRun) throws CommandFailure {
        ImportPlan plan = new ImportPlan(key, wanted, present(key));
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
            KeysResponse.to(HttpRequest.of(V2Request.of(step.command())), cluster);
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
