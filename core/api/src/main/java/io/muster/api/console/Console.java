package io.muster.api.console;

import com.samskivert.mustache.Template;
import io.muster.api.clients.RequestTrail;
import io.muster.http.page.AcceptHeader;
import io.muster.http.page.Assets;
import io.muster.http.page.LivePages;
import io.muster.http.page.LiveSource;
import io.muster.http.page.Page;
import io.muster.http.page.PageSender;
import io.muster.http.page.PageTemplates;
import io.muster.http.page.PageUpdate;
import io.muster.http.server.Cors;
import io.muster.http.server.FormBody;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RequestTarget;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeySubscription;
import io.muster.member.MemberStores;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// Serves the pages. It never holds the thread that calls it.
public final class Console implements AutoCloseable {
    static final String LOG_IN = "/log-in";
    static final String LOG_OUT = "/log-out";

    /// Where etcd 0.4 had a page of this kind.
    static final String DASHBOARD = "/mod/dashboard";

    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(2);

    private final Doorkeeper doorkeeper;
    private final Cors cors;
    private final boolean v3;
    private final MemberStores member;
    private final Assets assets = new Assets();
    private final Overview overview;
    private final StoreFacts store;
    private final KeyPages keys;
    private final FormWrites writes;
    private final PageSender pages;
    private final LivePages live;
    private final Template whole;
    private final Template still;
    private final Template changing;

    /// @param cors the other pages that may send forms
    public Console(MemberStores member, Doorkeeper doorkeeper, PortUsage usage, Cors cors, StoreFacts store) {
        this.member = member;
        this.cors = cors;
        this.v3 = store.settings().enabled();
        this.store = store;
        this.doorkeeper = doorkeeper;
        this.overview = new Overview(member);
        this.keys = new KeyPages(member, assets, v3);
        this.writes = new FormWrites(usage.pendingWrites);
        this.pages = new PageSender(usage.responseBytes);
        this.live = new LivePages(pages);
        PageTemplates templates = new PageTemplates(Console.class);
        this.whole = templates.compile("live-page");
        this.still = templates.compile("still-page");
        this.changing = templates.compile("live");
    }

    /// Responds to a request for one of the [ConsoleRoutes].
    void serve(String path, byte[] body, Request request, Response response, Callback callback) {
        if (Assets.isPath(path)) {
            if (!assets.serve(path, response, callback)) {
                Response.writeError(request, response, callback, 404);
            }
            return;
        }
        RequestTrail.of(request).user(doorkeeper.visitor(request).name());
        if (path.startsWith(DASHBOARD)) {
            moveOn("/", response, callback);
        } else if (request.getMethod().equals("GET")) {
            PageFields query = PageFields.of(RequestTarget.of(request).query());
            if (!refuses(path, query, response, callback)) {
                Visitor visitor = doorkeeper.visitor(request);
                Supplier<Doorkeeper.Standing> standing = doorkeeper.standing(request);
                PageSender.later(request, response, callback, () -> {
                    if (AcceptHeader.follows(request.getHeaders())) {
                        live.follow(updates(path, query, visitor, standing), request, response, callback);
                    } else {
                        prepare(path);
                        pages.build(() -> framed(page(path, query, visitor, standing)), response, callback);
                    }
                });
            }
        } else if (cors.isForeign(request)) {
            PlainText.sendAndClose(403, Cors.refusal(request) + "\n", response, callback);
        } else if (path.equals(LOG_OUT)) {
            doorkeeper.logOut(request, response);
            moveOn("/", response, callback);
        } else {
            String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
            PageFields form = PageFields.of(FormBody.of(type, body).fields());
            if (!refuses(path, form, response, callback)) {
                take(path, form, request, response, callback);
            }
        }
    }

    /// Whether the sender of a form may write the page's key, or keys in it.
    boolean mayWrite(String path, Request request) {
        Visitor visitor = doorkeeper.visitor(request);
        return isKey(path) && (visitor.mayWrite(key(path)) || visitor.mayWriteIn(key(path)));
    }

    /// Ends live updates. Browsers reconnect by themselves.
    @Override
    public void close() {
        live.close();
    }

    private void take(String path, PageFields form, Request request, Response response, Callback callback) {
        if (path.equals(LOG_IN)) {
            String name = form.asWritten("name");
            doorkeeper.logIn(name, form.asWritten("password"), request, response, callback, isRight -> {
                if (isRight) {
                    String back = form.get("back");
                    moveOn(isKey(back) ? back : "/", response, callback);
                } else {
                    Visitor visitor = doorkeeper.visitor(request);
                    PageSender.later(request, response, callback, () -> {
                        String error = "Invalid username or password.";
                        pages.send(framed(entry(visitor, form, 403, name, error)), response, callback);
                    });
                }
            });
            return;
        }
        Key key = key(path);
        Visitor visitor = doorkeeper.visitor(request);
        PageSender.later(request, response, callback, () -> {
            switch (writes.carryOut(
                    key, form, visitor, written -> doorkeeper.keyspace(request, written), RequestTrail.of(request))) {
                // Reloading the page must not write again.
                case FormAnswer.Done done -> moveOn(done.next(), response, callback);
                case FormAnswer.Refused refused ->
                    pages.build(() -> again(key, form, visitor, refused), response, callback);
            }
        });
    }

    /// Rejects a key or field that is too long for a page.
    private static boolean refuses(String path, PageFields fields, Response response, Callback callback) {
        Optional<String> excess = fields.excess().or(() -> isKey(path) ? KeyLink.excess(key(path)) : Optional.empty());
        excess.ifPresent(reason -> PlainText.send(400, reason + "\n", response, callback));
        return excess.isPresent();
    }

    // Asking the members can take seconds, which must not delay the pages of keys.
    private void prepare(String path) {
        if (path.equals("/")) {
            overview.now();
        }
    }

    private ConsolePage page(String path, PageFields query, Visitor visitor, Supplier<Doorkeeper.Standing> standing) {
        if (path.equals("/")) {
            ClusterPart cluster = overview.latest().withStore(standing.get().administrator() ? store.now() : List.of());
            String title = cluster.headline() + " – Muster";
            return new ConsolePage(
                    200, assets, v3, title, cluster.headline() + ".", "/", visitor, cluster, null, null, null, null);
        }
        return isKey(path) ? keys.page(key(path), query, visitor) : entry(visitor, query, 200, "", "");
    }

    private ConsolePage entry(Visitor visitor, PageFields fields, int status, String name, String error) {
        var entry = new ConsolePage.LogInPart(name, error);
        return new ConsolePage(
                status, assets, v3, "Log in – Muster", "", fields.get("back"), visitor, null, null, null, null, entry);
    }

    private LiveSource updates(String path, PageFields query, Visitor visitor, Supplier<Doorkeeper.Standing> standing) {
        // To search again and again at each change would cost too much.
        boolean isWatched = isKey(path) && query.get("search").isEmpty();
        return new LiveSource() {
            @Override
            public AutoCloseable subscribe(Runnable changed) {
                return isWatched ? KeySubscription.begin(member.keyspace(), List.of(key(path)), changed) : () -> {};
            }

            @Override
            public void prepare() {
                Console.this.prepare(path);
            }

            @Override
            public Optional<PageUpdate> now() {
                ConsolePage page = page(path, query, visitor, standing);
                return Optional.of(new PageUpdate(page.title(), page.announcement(), changing, page));
            }

            @Override
            public Duration patience() {
                return path.equals("/") ? LOOK_INTERVAL : LiveSource.super.patience();
            }
        };
    }

    private Page framed(ConsolePage page) {
        return new Page(page.status(), page.entry() == null ? whole : still, page);
    }

    // A live update keeps an open form with its error, but would replace an error without a form.
    private Page again(Key key, PageFields form, Visitor visitor, FormAnswer.Refused refused) {
        ConsolePage page = keys.again(key, form, visitor, refused);
        return new Page(page.status(), page.refused() == null ? whole : still, page);
    }

    static void moveOn(String address, Response response, Callback callback) {
        response.setStatus(303);
        response.getHeaders().put(HttpHeader.LOCATION, address);
        response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        response.write(true, null, callback);
    }

    private static boolean isKey(@Nullable String path) {
        return path != null && (path.equals(KeyLink.PREFIX) || path.startsWith(KeyLink.PREFIX + "/"));
    }

    private static Key key(String path) {
        return Key.of(path.substring(KeyLink.PREFIX.length()));
    }
}
