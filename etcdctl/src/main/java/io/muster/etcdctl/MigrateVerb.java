package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.etcdctl.migrate.Migration;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.Key;
import java.util.List;

/// The command line of `migrate`.
final class MigrateVerb {
    private static final Flag DRY_RUN = Flag.toggle("dry-run", "print the changes without applying them");
    private static final Flag OVERWRITE = Flag.toggle("overwrite", "replace v3 keys of the same name");
    private static final Flag PRUNE = Flag.toggle("prune", "delete the v3 keys under the prefix that v2 lacks");
    private static final Flag SKIP_HIDDEN =
            Flag.toggle("skip-hidden", "omit hidden keys; needs neither the root role nor a Muster member");
    static final Flag V2_USER = Flag.text("v2-user", "user[:password] for the v2 API (default: --user)");

    private MigrateVerb() {}

    static V3Command command() {
        return V3Command.leaf(
                        "migrate",
                        "copy a v2 directory or key to v3 in one transaction, with TTLs as leases",
                        "<prefix>",
                        List.of(DRY_RUN, OVERWRITE, PRUNE, SKIP_HIDDEN, V2_USER),
                        MigrateVerb::migrate)
                .printingText();
    }

    private static ExitCode migrate(Invocation run) throws CommandFailure {
        // An unset shell variable must not stand for all keys.
        if (run.words().size() != 1 || run.words().getFirst().isEmpty()) {
            throw Invocation.usage("migrate needs one v2 directory or key; give / for all keys");
        }
        Arguments line = run.line();
        var options = new Migration.Options(
                Key.of(run.words().getFirst()),
                line.isSet(DRY_RUN),
                line.isSet(OVERWRITE),
                line.isSet(PRUNE),
                line.isSet(SKIP_HIDDEN));
        var v2 = new MigrateSource(v2Cluster(run), options.skipHidden());
        return new Migration(v2, V3Calls.of(run.client()), options, run.host()).run();
    }

    static Cluster v2Cluster(Invocation run) throws CommandFailure {
        V3Options options = run.options();
        String user = run.line().text(V2_USER);
        if (user.isEmpty()) {
            return options.cluster(options.endpoints());
        }
        String[] parts = user.split(":", 2);
        String password = parts.length == 2 ? parts[1] : run.host().secret("v2 password: ");
        return options.cluster(options.endpoints(), new Credentials(parts[0], password));
    }
}
