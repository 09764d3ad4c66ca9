package io.muster.api.v2;

import io.muster.api.clients.Caller;
import io.muster.api.console.ClientsConsole;
import io.muster.keyspace.Key;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.keyspace.reserved.ReservedAccess;
import io.muster.member.cluster.LeaveProtocol;
import io.muster.member.cluster.ReservationProtocol;
import io.muster.traffic.inventory.ClusterClients;
import io.muster.traffic.limit.LimitProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Decides what a [Caller] may do in the v2 API and on the other HTTP routes, by the present state. It never blocks.
/// `V3Context.check` is its counterpart for v3. Source: `auth_api.md` of etcd 2.3.
///
/// @param access v2's users and roles; like the other suppliers, it is called from any thread
/// @param v3Roots the administrators while v2 authentication is disabled
/// @param reserved the reserved directories
/// @param hasSecret whether the member has a cluster secret
record V2Rights(Supplier<Access> access, Supplier<Access> v3Roots, Supplier<List<Key>> reserved, boolean hasSecret) {
    private static final Forbidden NEEDS_ROOT = new Forbidden("this request could open the reserved keys to an"
            + " application certificate; use the certificate of root or --cluster-secret-file");
    private static final Forbidden LIMITS_NEED_ROOT =
            new Forbidden("only root manages request limits; use --cluster-secret-file and an https URL");

    // The last two release any reboot lock. A new or moved member gets no data without the secret, so the other routes
    // of the membership are no way to the keys.
    private static final Set<String> WAYS_TO_RESERVED_KEYS = Set.of(
            ClusterClients.PATH, ClientsConsole.PATH, SnapshotApi.PATH, LeaveProtocol.LEAVE, LeaveProtocol.RETIRE);

    /// Why the caller may not do this at present; empty if it may.
    Optional<Forbidden> check(Caller caller, Need need) {
        return switch (need) {
            case Need.Read(String path, Key key, boolean recursive) ->
                hasRole(caller, path, false, recursive)
                        ? closed(reservedFor(caller).barsRead(key, recursive))
                        : Optional.of(Forbidden.CREDENTIALS);
            case Need.Write(String path, Key key, boolean recursive, var command) ->
                hasRole(caller, path, true, recursive)
                        ? closed(
                                command == null
                                        ? reservedFor(caller).barsWrite(key, recursive)
                                        : reservedFor(caller).barsWrite(key, recursive, command))
                        : Optional.of(Forbidden.CREDENTIALS);
            case Need.WriteIn(Key directory) ->
                hasRole(caller, directory.path() + "/", true, false)
                        ? closed(reservedFor(caller).barsWriteIn(directory))
                        : Optional.of(Forbidden.CREDENTIALS);
            case Need.Administer asked -> administer(caller, asked);
            case Need.Certificate _ -> caller.missingCertificate().map(Forbidden::new);
        };
    }

    boolean allows(Caller caller, Need need) {
        return check(caller, need).isEmpty();
    }

    /// What the reserved directories leave to the caller, for listings and watches that must omit them.
    ReservedAccess reservedFor(Caller caller) {
        if (!caller.isApplication()) {
            return ReservedAccess.UNRESTRICTED;
        }
        Access now = access.get();
        // Passwords are not checked while authentication is disabled, but a certificate is.
        return new ReservedAccess(
                reserved.get(), now, now.enabled() ? caller.userIn(now) : now.user(caller.certifiedUser()));
    }

    /// The patterns of the keys that the caller's roles let it read.
    List<String> readable(Caller caller) {
        Access now = access.get();
        List<String> roles = caller.login() instanceof Caller.Guest
                ? List.of(Role.GUEST)
                : caller.userIn(now).map(User::roleNames).orElse(List.of());
        return roles.stream()
                .flatMap(name -> now.role(name).stream())
                .flatMap(role -> role.permissions().reading().stream())
                .distinct()
                .toList();
    }

    /// The users among whom the administrators are. Disabled while neither API has authentication.
    Access administrators() {
        Access v2 = access.get();
        return v2.enabled() ? v2 : v3Roots.get();
    }

    /// Whether the authentication of either API gives a user the root role, which exempts it from request limits.
    boolean isRootInEitherApi(String name) {
        return access.get().isRoot(name) || v3Roots.get().isRoot(name);
    }

    private boolean hasRole(Caller caller, String path, boolean writes, boolean recursive) {
        Access now = access.get();
        if (!now.enabled()) {
            return true;
        }
        return caller.login() instanceof Caller.Guest
                ? now.allowsGuest(path, writes)
                : caller.userIn(now)
                        .filter(user -> now.allows(user, path, writes, recursive))
                        .isPresent();
    }

    private Optional<Forbidden> administer(Caller caller, Need.Administer asked) {
        Access users = administratorsOf(asked.route());
        if (!users.enabled()) {
            return withoutUsers(caller, asked).or(() -> check(caller, new Need.Certificate()));
        }
        if (caller.userIn(users).filter(user -> users.isRoot(user.name())).isEmpty()) {
            return Optional.of(Forbidden.CREDENTIALS);
        }
        // Once it is enabled, root's password guards v2's users. Whoever enables it locks all other clients out of v3.
        return asked.route().startsWith(AuthApi.PREFIX) && access.get().enabled()
                ? Optional.empty()
                : check(caller, new Need.Certificate());
    }

    /// The [#administrators] for one route.
    Access administratorsOf(String route) {
        Access users = administrators();
        // For this route, CatchUpGate has waited until the v3 store is as current as it gets without a quorum.
        return FirstStartApi.serves(route) && V3Roots.UNKNOWN.equals(users) ? Access.NONE : users;
    }

    // Without authentication, every client is an administrator, except where the cluster secret tells them apart.
    private Optional<Forbidden> withoutUsers(Caller caller, Need.Administer asked) {
        String route = asked.route();
        if (caller.hasRootCertificate()) {
            return Optional.empty();
        }
        if (hasSecret && route.startsWith(LimitProtocol.LIST)) {
            return Optional.of(LIMITS_NEED_ROOT);
        }
        boolean leadsToKeys = WAYS_TO_RESERVED_KEYS.contains(route)
                || (route.startsWith(AuthApi.PREFIX) && !asked.method().equals("GET"));
        return route.equals(ReservationProtocol.PATH)
                        || (leadsToKeys
                                && caller.isApplication()
                                && !reserved.get().isEmpty())
                ? Optional.of(NEEDS_ROOT)
                : Optional.empty();
    }

    private static Optional<Forbidden> closed(Optional<Key> directory) {
        return directory.map(key -> new Forbidden(ReservedAccess.refusal(key)));
    }
}
