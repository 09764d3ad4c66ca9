package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.V2Access;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.ApiUse.Fact;

/// What v2's `get`, `user`, `role` and `auth` commands say about v3 to a user who has not chosen an API.
record OtherApi(Terminal terminal, V3Line line, Cluster cluster) {
    /// Whether there may be something to say about the command.
    static boolean concerns(Subcommand command) {
        return command instanceof AccessSubcommand.Switch
                || command instanceof AccessSubcommand.ChangePassword
                || (command instanceof AccessSubcommand.AddRole role
                        && role.name().equals("root"));
    }

    /// Runs `get`. etcdctl 3 prints nothing for a missing key, so its users get a hint.
    static ExitCode get(Subcommand command, Session session, ApiUse use) throws CommandFailure, InterruptedException {
        try {
            return command.perform(session);
        } catch (CommandFailure e) {
            boolean mayMeanV3 = use.usesV3() || (!use.usesV2() && (use.has(Fact.UNDECIDED) || use.isAtLeast3(0)));
            if (mayMeanV3 && e.lines().contains("100: Key not found")) {
                throw new CommandFailure(
                        e.code(), e.lines() + "\nThis is v2's result. With ETCDCTL_API=3, a missing key is no error.");
            }
            throw e;
        }
    }

    ExitCode perform(Subcommand command, Session session) throws CommandFailure, InterruptedException {
        boolean mayMeanV3 = !line.hasV2Option() && !line.hasV2Credentials();
        ExitCode code;
        try {
            code = command.perform(session);
        } catch (CommandFailure e) {
            if (mayMeanV3 && e.lines().equals("Role root already exists")) {
                throw new CommandFailure(
                        e.code(),
                        e.lines() + "\n" + V2Access.remedy(ApiProbe.of(cluster).useWithUsers()));
            }
            throw e;
        }
        ApiUse use = ApiProbe.of(cluster).useWithUsers();
        if (command instanceof AccessSubcommand.ChangePassword user) {
            if (use.has(user.name().equals("root") ? Fact.V3_ROOT : Fact.V3_USERS)) {
                V2Access.passwordNotice(use, 2, 3).ifPresent(terminal::printError);
            }
        } else if (command instanceof AccessSubcommand.Switch change) {
            if (!change.enabled() && use.has(Fact.V3_AUTH)) {
                terminal.printError("This changed v2. v3 authentication is unchanged; use ETCDCTL_API=3 for it.");
            } else if (change.enabled() && mayMeanV3 && use.has(Fact.UNDECIDED) && use.has(Fact.V2_AUTH)) {
                terminal.printError("Warning: this enabled authentication in v2 and v3. Anonymous v2 clients keep the"
                        + " rights of the role guest, by default to all v2 keys, until you run: ETCDCTL_API=2 etcdctl -u"
                        + " root role remove guest"
                        + (use.has(Fact.V2_KEYS) || use.has(Fact.V2_REQUESTED)
                                ? ""
                                : "\nIf v3 is used first, that closes the v2 API."));
            } else if (change.enabled() && mayMeanV3 && V2Access.hasOnlyUsers(use) && !use.has(Fact.V3_AUTH)) {
                terminal.printError("Warning: this enabled v2's authentication. v3 now admits only v2's root user."
                        + " Anonymous v2 clients keep the rights of the role guest, by default to all keys, until you"
                        + " run: ETCDCTL_API=2 etcdctl -u root role remove guest\n"
                        + V2Access.remedy(use));
            }
        }
        return code;
    }
}
