package io.muster.discovery.page;

import io.muster.discovery.edge.Invitation;
import io.muster.discovery.edge.PublicUrl;
import io.muster.discovery.registry.Registry;
import io.muster.discovery.registry.RegistryFull;
import io.muster.discovery.registry.RegistryUnavailable;
import io.muster.discovery.registry.Token;
import io.muster.discovery.registry.TokenView;
import io.muster.keyspace.server.page.AcceptHeader;
import io.muster.keyspace.server.page.HtmlResponse;
import io.muster.keyspace.server.page.LivePages;
import io.muster.keyspace.server.web.RequestTarget;
import java.util.Optional;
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
    private final LivePages live = new LivePages();

    /// Puts the pages before another handler.
    public PageHandler(NewTokenForm form, Registry registry, PublicUrl publicUrl, Handler next) {
        super(next);
        this.registry = registry;
        this.pages = new PageRenderer();
        this.publicUrl = publicUrl;
        this.form = form;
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
            later(request, response, callback, () -> form.answer(request, pages, base(request), response, callback));
            return true;
        }
        // A query marks a request for the original's answer.
        boolean isPlain = isGet && target.query() == null;
        if (person && isPlain && target.path().equals("/")) {
            HtmlResponse.answer(200, pages.home(base(request), "3", ""), response, callback);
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
        // A virtual thread may wait for a slow form.
        Thread.ofVirtual().name("page").start(() -> {
            try {
                task.run();
            } catch (RegistryFull e) {
                String text = pages.trouble(
                        "Token limit reached",
                        "This service has reached its token limit. Existing tokens still work. Try again later.");
                HtmlResponse.answer(503, text, response, callback);
            } catch (RegistryUnavailable e) {
                String text = pages.trouble(
                        "Service unavailable",
                        "The token store is unreachable. No tokens have been lost. Try again shortly.");
                HtmlResponse.answer(503, text, response, callback);
            } catch (RuntimeException e) {
                Response.writeError(request, response, callback, e);
            }
        });
    }

    private void answer(String name, boolean follower, Request request, Response response, Callback callback)
            throws RegistryUnavailable {
        Registry.ResolvedToken named = registry.resolve(new Token(name));
        Optional<TokenView> view = registry.view(named.token());
        Invitation join = named.mayRegister() ? new Invitation(base(request), name) : null;
        if (view.isEmpty()) {
            HtmlResponse.answer(404, pages.unknown(name), response, callback);
        } else if (follower) {
            live.follow(new TokenUpdates(registry, pages, named.token(), name, join), request, response, callback);
        } else {
            HtmlResponse.answer(200, pages.token(pages.page(name, view.get(), join)), response, callback);
        }
    }

    private String base(Request request) {
        return publicUrl.of(request::getAttribute);
    }
}
