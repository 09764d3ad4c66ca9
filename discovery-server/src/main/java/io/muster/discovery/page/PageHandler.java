package io.muster.discovery.page;

import io.muster.admission.Budget;
import io.muster.discovery.edge.Invitation;
import io.muster.discovery.edge.PublicUrl;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.RegistryFull;
import io.muster.discovery.registry.RegistryUnavailable;
import io.muster.discovery.registry.Token;
import io.muster.keyspace.server.page.AcceptHeader;
import io.muster.keyspace.server.page.LivePages;
import io.muster.keyspace.server.page.Page;
import io.muster.keyspace.server.page.PageSender;
import io.muster.keyspace.server.web.RequestTarget;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The handler of pages for browsers, on threads that may block. It passes all other requests on.
public final class PageHandler extends Handler.Wrapper implements AutoCloseable {
    private static final Pattern TOKEN = Pattern.compile("/([a-f0-9]{32})/?");

    private final Registry registry;
    private final PageRenderer pages;
    private final PublicUrl publicUrl;
    private final NewTokenForm form;
    private final PageSender sender;
    private final LivePages live;

    /// Puts the pages before another handler.
    ///
    /// @param budget the port's budget for responses
    public PageHandler(NewTokenForm form, Registry registry, PublicUrl publicUrl, Budget budget, Handler next) {
        super(next);
        this.registry = registry;
        this.pages = new PageRenderer();
        this.publicUrl = publicUrl;
        this.form = form;
        this.sender = new PageSender(budget);
        this.live = new LivePages(sender);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String method = request.getMethod();
        boolean isGet = method.equals("GET");
        if (!isGet && !method.equals("POST")) {
            return super.handle(request, response, callback);
        }
        RequestTarget target = RequestTarget.of(request);
        if (isGet && pages.assets().serve(target.path(), response, callback)) {
            return true;
        }
        boolean person = AcceptHeader.asks(request.getHeaders());
        if (person && target.path().equals("/new")) {
            later(
                    request,
                    response,
                    callback,
                    () -> form.answer(request, pages, sender, base(request), response, callback));
            return true;
        }
        // A query marks a request for the original's answer.
        boolean isPlain = isGet && target.query() == null;
        if (person && isPlain && target.path().equals("/")) {
            later(
                    request,
                    response,
                    callback,
                    () -> sender.send(pages.home(base(request), "3", ""), response, callback));
            return true;
        }
        boolean follower = AcceptHeader.follows(request.getHeaders());
        Matcher token = TOKEN.matcher(target.path());
        if (isPlain && (person || follower) && token.matches()) {
            String name = token.group(1);
            later(request, response, callback, () -> answer(name, follower, request, response, callback));
            return true;
        }
        return super.handle(request, response, callback);
    }

    /// Ends live updates. Browsers reconnect by themselves.
    @Override
    public void close() {
        live.close();
    }

    private interface Task {
        void run() throws RegistryUnavailable;
    }

    private void later(Request request, Response response, Callback callback, Task task) {
        PageSender.later(request, response, callback, () -> {
            try {
                task.run();
            } catch (RegistryFull e) {
                Page page = pages.trouble(
                        503,
                        "Token limit reached",
                        "This service has reached its token limit. Existing tokens still work. Try again later.");
                sender.send(page, response, callback);
            } catch (RegistryUnavailable e) {
                Page page = pages.trouble(
                        503,
                        "Service unavailable",
                        "The token store is unreachable. No tokens have been lost. Try again shortly.");
                sender.send(page, response, callback);
            }
        });
    }

    private void answer(String name, boolean follower, Request request, Response response, Callback callback)
            throws RegistryUnavailable {
        Registry.ResolvedToken named = registry.resolve(new Token(name));
        Invitation join = named.mayRegister() ? new Invitation(base(request), name) : null;
        if (follower && sender.inTurn(() -> registry.view(named.token()).isPresent())) {
            live.follow(new TokenUpdates(registry, pages, named.token(), name, join), request, response, callback);
            return;
        }
        sender.build(
                () -> registry.view(named.token())
                        .map(view -> pages.token(pages.page(name, view, join)))
                        .orElseGet(() -> pages.unknown(name)),
                response,
                callback);
    }

    private String base(Request request) {
        return publicUrl.of(request::getAttribute);
    }
}
