package io.muster.cloudconfig.plan;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of a machine, as far as a plan depends on it.
///
/// @param hostname its present name
/// @param accounts names of its users
/// @param memberName the name for a member whose options set none
/// @param environment the text of /etc/environment, or null
/// @param updateConf the text of /etc/coreos/update.conf, else of the distribution's, or null
/// @param hosts the text of /etc/hosts where the system depends on it for localhost, or null
/// @param maskedUntilReboot names of units that are masked or empty below /run/systemd/system
/// @param live whether it is a running system, and not a directory
public record MachineState(
        String hostname,
        Set<String> accounts,
        String memberName,
        @Nullable String environment,
        @Nullable String updateConf,
        @Nullable String hosts,
        Set<String> maskedUntilReboot,
        boolean live) {
    public MachineState {
        accounts = Set.copyOf(accounts);
        maskedUntilReboot = Set.copyOf(maskedUntilReboot);
    }

    /// The same state with another hostname.
    public MachineState withHostname(String name) {
        return new MachineState(name, accounts, memberName, environment, updateConf, hosts, maskedUntilReboot, live);
    }

    /// The same state with another name for the member.
    public MachineState withMemberName(String name) {
        return new MachineState(hostname, accounts, name, environment, updateConf, hosts, maskedUntilReboot, live);
    }

    /// The same state on a running system.
    public MachineState asLive() {
        return new MachineState(
                hostname, accounts, memberName, environment, updateConf, hosts, maskedUntilReboot, true);
    }
}
