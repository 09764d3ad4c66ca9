package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.etcdctl.ApiProbe.Lookup;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.KeyLookup;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.ApiUse.Fact;

/// Chooses the API for a valid v2 line when `ETCDCTL_API` is unset. The line stays v2 unless that would be wrong.
///
/// There is no type switch here, for the reason given at [Subcommand].
record ApiChoice(Subcommand command, V3Line v3) {
    /// Whether etcdctl 3 has the command with these arguments.
    static boolean isInBoth(Subcommand command) {
        return command instanceof Subcommand.Get
                || command instanceof Subcommand.Watch
                || command instanceof Subcommand.ListMembers
                || command instanceof Subcommand.RemoveMember
                || command instanceof HoldVerbs
                || command instanceof HoldVerbs.Leader
                || (command instanceof AccessSubcommand
                        && !(command instanceof AccessSubcommand.RemoveUser
                                || command instanceof AccessSubcommand.RemoveRole
                                || command instanceof AccessSubcommand.ChangeRoles
                                || command instanceof AccessSubcommand.ChangePermissions));
    }

    /// Whether to run the line as v3.
    boolean isV3(ApiProbe probe) throws CommandFailure, InterruptedException {
        if (probe.demandsV3()) {
            return true;
        }
        if (v3.hasV2Credentials()) {
            return false;
        }
        if (command instanceof Subcommand.Get get) {
            return probe.use().usesV3() && getsV3(get.read(), probe);
        }
        if (command instanceof Subcommand.Watch watch) {
            return probe.use().usesV3()
                    && probe.inV2(read(watch), true) == Lookup.MISSING
                    && inV3(probe) == Lookup.FOUND;
        }
        return probe.suggestsV3() || (command instanceof AccessSubcommand && managesV3(probe.useWithUsers()));
    }

    /// The target of a line for which [#isV3] is false.
    Target v2OrBoth(Session session, ApiProbe probe) throws CommandFailure, InterruptedException {
        if (command instanceof Subcommand.Watch watch
                && !v3.hasV2Credentials()
                && (probe.isExact() || probe.use().usesV3())
                && probe.inV2(read(watch), true) == Lookup.MISSING) {
            return new Target.Both(session, watch.follow(), probe, v3);
        }
        if (command instanceof Subcommand.Get get && !v3.hasV2Credentials() && probe.isExact()) {
            warnOfHiddenKey(get.read(), probe);
        }
        return new Target.V2(session, command);
    }

    // Whoever has used `put` would take v2's value for the one that they wrote.
    private void warnOfHiddenKey(Read read, ApiProbe probe) throws CommandFailure {
        if (!probe.use().has(Fact.V3_KEYS) || probe.inV2(read, false) != Lookup.FOUND) {
            return;
        }
        Lookup found = probe.inV3(v3.subject(), true);
        // While both APIs have the same users, v3's authentication is reported as v2's.
        boolean secured = probe.use().has(Fact.V3_AUTH)
                || (probe.use().has(Fact.UNDECIDED) && probe.use().has(Fact.V2_AUTH));
        if (found == Lookup.FOUND || (found == Lookup.UNKNOWN && secured)) {
            v3.terminal()
                    .printError("Warning: this is the v2 key, and v3 " + (found == Lookup.FOUND ? "has" : "may have")
                            + " another of that name; set ETCDCTL_API to 2 or 3");
        }
    }

    // For a key that neither API has, v3 reports success. That would mislead a v2 script.
    private boolean getsV3(Read read, ApiProbe probe) throws CommandFailure, InterruptedException {
        if (probe.use().isAtLeast3(0) && !probe.use().usesV2()) {
            return true;
        }
        if (probe.inV2(read, false) != Lookup.MISSING) {
            return false;
        }
        Lookup found = inV3(probe);
        return found == Lookup.FOUND || (found == Lookup.UNKNOWN && probe.suggestsV3());
    }

    // The JSON gateway may be disabled.
    private Lookup inV3(ApiProbe probe) throws CommandFailure, InterruptedException {
        Lookup found = probe.inV3(v3.subject());
        if (found != Lookup.UNKNOWN) {
            return found;
        }
        try (Invocation run = v3.open("get")) {
            return KeyLookup.exists(run)
                    .map(exists -> exists ? Lookup.FOUND : Lookup.MISSING)
                    .orElse(Lookup.UNKNOWN);
        }
    }

    private boolean managesV3(ApiUse use) {
        if (command instanceof AccessSubcommand.Switch change) {
            return change.enabled()
                    ? use.has(Fact.V3_ROOT) && !use.has(Fact.V2_ROOT)
                    : use.has(Fact.V3_AUTH) && !use.has(Fact.V2_AUTH);
        }
        // In v2, this role is built in.
        if (command instanceof AccessSubcommand.AddRole role
                && role.name().equals("root")
                && (!use.usesV2() || use.has(Fact.UNDECIDED))) {
            return true;
        }
        return use.has(Fact.V3_USERS) && !use.has(Fact.V2_USERS);
    }

    private static Read read(Subcommand.Watch watch) {
        return new Read(watch.follow().key(), false, false, Read.Consistency.LOCAL);
    }
}
