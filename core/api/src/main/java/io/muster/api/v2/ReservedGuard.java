package io.muster.api.v2;

import io.muster.api.console.ClientsConsole;
import io.muster.http.server.Exchange;
import io.muster.http.tls.RequestCertificates;
import io.muster.keyspace.Key;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import io.muster.keyspace.reserved.ReservedAccess;
import io.muster.member.cluster.LeaveProtocol;
import io.muster.member.cluster.ReservationProtocol;
import io.muster.traffic.inventory.ClusterClients;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;

/// Applies the reserved directories to requests. An application is a client whose connection has a certificate from
/// the cluster secret, and whose own certificate is not root's. So a client behind a proxy that passes on no
/// certificate is one, whatever the proxy's own certificate is.
///
/// @param reserved the current directories, called from any thread
record ReservedGuard(Supplier<List<Key>> reserved, Supplier<Access> access) {
    static final String NEEDS_ROOT = "this request could open the reserved keys to an application certificate;"
            + " use the certificate of root or --cluster-secret-file";

    // The last two release any reboot lock. A new or moved member gets no data without the secret, so the other routes
    // of the membership are no way to the keys.
    private static final Set<String> WAYS_AROUND = Set.of(
            ClusterClients.PATH, ClientsConsole.PATH, SnapshotApi.PATH, LeaveProtocol.LEAVE, LeaveProtocol.RETIRE);

    /// The access of a request's sender at each later call. The result does not refer to the request.
    Supplier<ReservedAccess> of(Request request, Supplier<Caller> caller) {
        if (!isCertified(request)) {
            return () -> ReservedAccess.UNRESTRICTED;
        }
        Optional<String> name = RequestCertificates.userName(request);
        if (isRoot(name)) {
            return () -> ReservedAccess.UNRESTRICTED;
        }
        return () -> {
            Access now = access.get();
            // Passwords are not checked while authentication is disabled, but a certificate is.
            Optional<User> user = now.enabled()
                    ? caller.get() instanceof Caller.Known known ? Authenticator.user(known, now) : Optional.empty()
                    : name.flatMap(now::user);
            return new ReservedAccess(reserved.get(), now, user);
        };
    }

    Supplier<ReservedAccess> of(Exchange exchange) {
        Caller caller = Caller.of(exchange);
        return of(exchange.request(), () -> caller);
    }

    /// Whether a key is in or above a reserved directory. This is cheaper than reading a certificate.
    boolean concerns(Key key) {
        for (Key directory : reserved.get()) {
            if (key.isAtOrBelow(directory) || directory.isAtOrBelow(key)) {
                return true;
            }
        }
        return false;
    }

    /// Whether a route of the administrator is closed to its caller although authentication is disabled.
    boolean barsRoute(Exchange exchange) {
        String path = exchange.route().path();
        Request request = exchange.request();
        if (path.equals(ReservationProtocol.PATH)) {
            return !isCertified(request) || isApplication(request);
        }
        boolean leadsToKeys = WAYS_AROUND.contains(path)
                || (path.startsWith(AuthApi.PREFIX) && !request.getMethod().equals("GET"));
        return leadsToKeys && !reserved.get().isEmpty() && isApplication(request);
    }

    static boolean isApplication(Request request) {
        return isCertified(request) && !isRoot(RequestCertificates.userName(request));
    }

    private static boolean isCertified(Request request) {
        return RequestCertificates.isCertified(
                request.getConnectionMetaData().getConnection().getEndPoint());
    }

    private static boolean isRoot(Optional<String> name) {
        return name.filter(User.ROOT::equals).isPresent();
    }
}
