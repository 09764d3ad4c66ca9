package io.muster.etcdctl.v3;

import static io.muster.etcdctl.v3.V3Command.group;
import static io.muster.etcdctl.v3.V3Command.leaf;

import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The part of [StandardCommands] with the tools for operators.
final class ToolCommands {
    static final Flag SOURCE_PREFIX = Flag.text("prefix", "copy only the keys with this prefix");
    static final Flag DEST_PREFIX = Flag.text("dest-prefix", "replace the prefix with this one");
    static final Flag NO_DEST_PREFIX = Flag.toggle("no-dest-prefix", "remove the prefix");
    static final Flag ONCE = Flag.toggle("once", "copy the present keys, print their number, and exit");
    static final Flag FIRST_REV = Flag.number("rev", "copy only the changes from this revision on");
    static final Flag MAX_TXN_OPS =
            Flag.number("max-txn-ops", "most changes in one transaction").withDefault("128");
    /// Each is a global option with `dest-` before its name.
    static final List<Flag> DEST_ACCESS = List.of(
            Flag.text("dest-cert", "PEM client certificate for the destination"),
            Flag.text("dest-key", "PEM client key for the destination"),
            Flag.text("dest-cacert", "PEM CA bundle that verifies the destination"),
            Flag.toggle("dest-insecure-transport", "if false, a destination without a scheme uses TLS")
                    .withDefault("true"),
            Flag.text("dest-user", "user[:password] at the destination"),
            Flag.text("dest-password", "password at the destination; --dest-user is then only the name"));

    static final Flag LOAD =
            Flag.text("load", "size of the load: s, m, l or xl").withDefault("s");
    static final Flag PERF_PREFIX = prefix("/etcdctl-check-perf/");
    static final Flag SCALE_PREFIX = prefix("/etcdctl-check-datascale/");
    static final Flag AUTO_COMPACT = Flag.toggle("auto-compact", "discard the history of all keys afterwards");
    static final Flag AUTO_DEFRAG = Flag.toggle("auto-defrag", "defragment the endpoints afterwards");

    private ToolCommands() {}

    static V3Command mirror() {
        List<Flag> flags =
                new ArrayList<>(List.of(SOURCE_PREFIX, DEST_PREFIX, NO_DEST_PREFIX, FIRST_REV, ONCE, MAX_TXN_OPS));
        flags.addAll(DEST_ACCESS);
        return leaf(
                        "make-mirror",
                        "copy keys and their later changes to another cluster, without leases",
                        "<destination>",
                        flags,
                        run -> Mirror.run(run))
                .printingText();
    }

    static V3Command check() {
        return group(
                "check",
                "test the cluster with writes, and delete them afterwards",
                leaf(
                                "perf",
                                "check throughput and latency for 60 seconds",
                                "",
                                List.of(LOAD, PERF_PREFIX, AUTO_COMPACT, AUTO_DEFRAG),
                                run -> CheckCommands.perf(run))
                        .printingText(),
                leaf(
                                "datascale",
                                "measure the memory that the first endpoint needs for many keys",
                                "",
                                List.of(LOAD, SCALE_PREFIX, AUTO_COMPACT, AUTO_DEFRAG),
                                run -> CheckCommands.dataScale(run))
                        .printingText());
    }

    static V3Command downgrade() {
        return group(
                "downgrade",
                "downgrade a cluster of etcd; Muster refuses this",
                downgrade("validate", "check that a downgrade is possible", "<version>"),
                downgrade("enable", "start a downgrade", "<version>"),
                downgrade("cancel", "cancel a downgrade", ""));
    }

    static V3Command options() {
        return leaf("options", "print the options of all commands", "", List.of(), run -> {
                    run.expect(0, 0, "options takes no arguments");
                    run.host().out().print(Flag.table(V3Options.FLAGS));
                    return ExitCode.OK;
                })
                .printingText();
    }

    private static V3Command downgrade(String action, String summary, String usage) {
        return leaf(
                action,
                summary,
                usage,
                List.of(),
                run -> MembershipCommands.downgrade(run, action.toUpperCase(Locale.ROOT)));
    }

    private static Flag prefix(String usual) {
        return Flag.text("prefix", "prefix of the keys to write; it must be unused")
                .withDefault(usual);
    }
}
