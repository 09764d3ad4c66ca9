package io.muster.api.console;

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

    /// Ends the session of a request.
    void logOut(Request request, Response response);
}
