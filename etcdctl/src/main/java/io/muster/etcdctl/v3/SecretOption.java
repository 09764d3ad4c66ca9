package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.MachineServer;
import io.muster.client.SecretFileFlag;
import io.muster.common.secret.SecretFile;
import org.jspecify.annotations.Nullable;

/// The cluster secret of a v3 command.
public final class SecretOption {
    /// Where a packaged machine keeps its secret.
    public static final String MACHINE_FILE = MachineServer.SECRET_DIRECTORY + "/cluster-secret";

    private SecretOption() {}

    /// Whether a secret is given, or the machine has one.
    public static boolean applies(Invocation run) {
        return run.line().isGiven(SecretFileFlag.FLAG)
                || MachineServer.of(run.host().variable(MachineServer.VARIABLE)).isSecured();
    }

    /// Like [SecretFileFlag#read], for a v3 command that needs no other connection option.
    public static @Nullable SecretFile of(Invocation run) throws CommandFailure {
        try {
            return SecretFileFlag.read(run.line(), run.line().text(SecretFileFlag.FLAG));
        } catch (IllegalArgumentException e) {
            throw Invocation.usage(String.valueOf(e.getMessage()));
        }
    }
}
