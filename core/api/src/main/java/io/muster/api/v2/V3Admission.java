package io.muster.api.v2;

import com.google.protobuf.ByteString;
import io.muster.api.Passwords;
import io.muster.api.clients.Caller;
import io.muster.api.clients.CallerLookup;
import io.muster.http.server.Exchange;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import io.muster.member.MemberStores;
import io.muster.mvcc.auth.AuthState;
import io.muster.traffic.Sender;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/// Decides whether v3 would refuse the sender of a v2 write a put of the same key. Such a sender gets the
/// [bounded keyspace][MemberStores#boundedKeyspace]. This grants no permission.
record V3Admission(MemberStores member, BooleanSupplier servesV3, Passwords passwords) {
    private static final CompletableFuture<Boolean> REFUSED = CompletableFuture.completedFuture(false);

    /// The keyspace for the write of a request to `/v2/keys`.
    Keyspace keyspace(Exchange exchange, Key key) {
        return switch (exchange.request().getMethod()) {
            case "PUT" -> keyspace(exchange.request(), CallerLookup.of(exchange), key);
            // The new key's name is a number.
            case "POST" -> keyspace(exchange.request(), CallerLookup.of(exchange), key.child("0"));
            default -> member.keyspace();
        };
    }

    /// The keyspace to which the sender's write of a key goes. It does not refer to the request.
    Keyspace keyspace(Request request, Caller caller, Key key) {
        boolean hasV3Data = member.v3InUse().isDone();
        if (!hasV3Data && !servesV3.getAsBoolean()) {
            return member.keyspace();
        }
        if (caller.missingCertificate().isPresent()) {
            return member.boundedKeyspace(() -> REFUSED);
        }
        Access v2 = member.access();
        Optional<User> user = caller.userIn(v2);
        // v2's root administers the cluster. Its other users keep all the memory of a cluster that has only v2 data.
        if (user.filter(proven -> !hasV3Data || v2.isRoot(proven.name())).isPresent()) {
            return member.keyspace();
        }
        if (hasV3Data && V3Users.areEnabled(member)) {
            return new V3Users(key).keyspace(this, caller, request);
        }
        return v2.enabled() ? member.boundedKeyspace(() -> REFUSED) : member.keyspace();
    }

    /// Not loaded without v3 data.
    private record V3Users(Key key) {
        static boolean areEnabled(MemberStores member) {
            return member.v3().state().auth().enabled();
        }

        Keyspace keyspace(V3Admission port, Caller caller, Request request) {
            MemberStores member = port.member;
            AuthState auth = member.v3().state().auth();
            if (mayWrite(auth, caller.certifiedUser())) {
                return member.keyspace();
            }
            Optional<BasicCredentials> claim = Optional.ofNullable(
                            request.getHeaders().get(HttpHeader.AUTHORIZATION))
                    .flatMap(BasicCredentials::of)
                    .filter(given -> mayWrite(auth, given.name()));
            return member.boundedKeyspace(() -> claim.map(given -> proves(port, auth, given, caller.sender()))
                    .orElse(REFUSED));
        }

        private boolean mayWrite(AuthState auth, String name) {
            return auth.mayWrite(name, ByteString.copyFromUtf8(key.path()));
        }

        private static CompletableFuture<Boolean> proves(
                V3Admission port, AuthState auth, BasicCredentials given, Sender from) {
            var user = auth.user(given.name());
            if (user == null || user.getPassword().isEmpty()) {
                return REFUSED;
            }
            // A v2 user of that name has its own password, and its own count of wrong ones.
            String name = port.member.access().enabled() ? "v3:" + given.name() : given.name();
            return port.passwords
                    .fits(new User(name, user.getPassword().toStringUtf8(), List.of()), given.password(), from)
                    .exceptionally(_ -> false);
        }
    }
}
