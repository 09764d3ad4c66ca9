package io.muster.api.console;

import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Knows who is at a browser. It answers a request itself when too many passwords were tried.
public interface Doorkeeper {
    /// What the sender of a request may do with the cluster as a whole.
    ///
    /// @param user empty unless somebody is logged in
    record Standing(String user, boolean administrator) {}

    /// Finds out whether an administrator sent a request. That is decided anew at each question.
    Supplier<Standing> standing(Request request);

    /// Finds out who sent a request.
    Visitor visitor(Request request);

    /// The keyspace to which the sender's write of a key goes.
    Keyspace keyspace(Request request, Key key);

    /// Begins a session, whose cookie is in the response, if the password is right.
    ///
    /// @param service called with whether it is; must not block
    void logIn(
            String name,
            String password,
            Request request,
            Response response,
            Callback callback,
            Consumer<Boolean> service);

    /// The login of a request for the v3 pages.
    ///
    /// @param user empty unless somebody is logged in
    /// @param token empty unless the v3 API has accepted the user
    /// @param untried the password of a login on another page, which the v3 API has not checked yet
    record V3Login(String user, String token, Optional<String> untried) {
        @Override
        public String toString() {
            return user;
        }
    }

    V3Login v3Login(Request request);

    /// Forgets the untried password, which the v3 API has now checked.
    ///
    /// @param token that of the session from now on; may be empty
    void triedV3(Request request, String token);

    /// Begins a session for a user whom the v3 API has accepted. It also counts for the other pages if they accept
    /// the same password.
    ///
    /// @param service must not block
    void logInAfterV3(
            String name,
            String password,
            String token,
            Request request,
            Response response,
            Callback callback,
            Runnable service);

    /// Ends the session of a request, for all pages.
    void logOut(Request request, Response response);
}
