package io.muster.keyspace.server;

import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.keyspace.wire.Exposure;
import java.util.List;
import java.util.Optional;

/// The warning of a member that serves both APIs, while clients that v3 refuses can write v2 keys.
///
/// @param v3Auth whether v3 authentication is enabled
/// @param caAlone whether v3 needs a client certificate, and v2 none
/// @param hasKeys whether v2 has keys of clients
/// @param fleetLock whether the member serves FleetLock, which needs v2
/// @param reservesFleet whether fleet's keys are closed to application certificates
/// @param rootHasPassword false if v3's root logs in only with its certificate
record OpenV2(
        Access v2,
        boolean v3Auth,
        boolean caAlone,
        boolean hasKeys,
        boolean fleetLock,
        boolean reservesFleet,
        boolean rootHasPassword) {
    static final String FLEET_UNIT = "/_coreos.com/fleet/job/any.service/object";

    Optional<Problem> warning() {
        if (v2.enabled()) {
            return admitsGuests()
                    ? warning(
                            "v3 needs a user, but the role guest lets every client "
                                    + (guestsWrite() ? "write v2 keys" : "read all v2 keys"),
                            "run " + asRoot() + "role remove guest")
                    : Optional.empty();
        }
        if (v3Auth) {
            return warning("v3 has authentication, but every client can write v2 keys", remedyBesideV3Auth());
        }
        return caAlone
                ? warning(
                        "v3 needs a client certificate, but clients without one can write v2 keys",
                        "restart every member and proxy with --client-cert-auth")
                : Optional.empty();
    }

    private String asRoot() {
        return "ETCDCTL_API=2 etcdctl " + (rootHasPassword ? "-u root " : "");
    }

    private boolean admitsGuests() {
        return guestsWrite() || v2.allowsGuest("/any/key", false);
    }

    // FleetLock's clients are advised to take the reboot lock as guests.
    private boolean guestsWrite() {
        return v2.role(Role.GUEST).map(guest -> guest.permissions().writing()).orElse(List.of()).stream()
                .anyMatch(pattern -> !pattern.startsWith(RebootLock.ALL + "/"));
    }

    private String remedyBesideV3Auth() {
        String restart = "restart the member with --enable-v2=false";
        String enable = "to admit only v2's users, run " + enableAuth();
        return fleetLock ? enable : hasKeys ? "if no client needs v2, " + restart + "; otherwise, " + enable : restart;
    }

    // Anybody may have added v2's root while the cluster was open.
    private String enableAuth() {
        return asRoot() + (v2.user(User.ROOT).isPresent() ? "user passwd root && " : "user add root && ") + asRoot()
                + "auth enable"
                + (v2.role(Role.GUEST).isEmpty() || admitsGuests() ? " && " + asRoot() + "role remove guest" : "");
    }

    private Optional<Problem> warning(String problem, String remedy) {
        boolean fleet = !reservesFleet && (!v2.enabled() || v2.allowsGuest(FLEET_UNIT, true));
        return Optional.of(
                new Problem(false, Exposure.V2.warning().check(), "", problem + (fleet ? Exposure.FLEET : ""), remedy));
    }
}
