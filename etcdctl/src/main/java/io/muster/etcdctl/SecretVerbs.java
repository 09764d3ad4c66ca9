package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.SecretFileFlag;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.flags.Arguments;
import io.muster.etcdctl.secret.RotateCommand;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Command;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The group `secret`. It, `cert` and `audit` are v3 commands that work with any value of `ETCDCTL_API`.
final class SecretVerbs {
    static final Set<String> GROUPS = Set.of("audit", "cert", "clients", "limit", "reserved", "secret");

    private SecretVerbs() {}

    static V3Command group() {
        return V3Command.group(
                "secret",
                "create and rotate a cluster secret",
                V3Command.leaf("new", "print a new cluster secret", "", List.of(), SecretVerbs::generate)
                        .printingText(),
                RotateCommand.command());
    }

    /// A command of these groups, with the options and variables of v2.
    static Target target(List<String> v2Options, List<String> words, Map<String, String> env, Terminal terminal)
            throws CommandFailure {
        try {
            Arguments globals = Arguments.leading(GlobalOptions.FLAGS, v2Options);
            List<String> line = new ArrayList<>(words);
            if (globals.isGiven(SecretFileFlag.FLAG)) {
                line.addFirst("--cluster-secret-file=" + globals.text(SecretFileFlag.FLAG));
            }
            V3Host host = new V3Host(GlobalOptions.asV3Variables(globals, env), terminal, false);
            return new Target.V3(V3Verbs.program(terminal, host), line);
        } catch (Arguments.BadFlag e) {
            throw Invocation.usage(String.valueOf(e.getMessage()));
        }
    }

    private static ExitCode generate(Invocation run) throws CommandFailure {
        run.expect(0, 0, "secret new takes no arguments; redirect its output to save the secret");
        run.host().out().print(ClusterSecret.generate(new SecureRandom()).reveal() + "\n");
        return ExitCode.OK;
    }
}
