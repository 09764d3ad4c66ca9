package io.muster.keyspace.server.console;

import com.samskivert.mustache.Template;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeySubscription;
import io.muster.keyspace.server.page.AcceptHeader;
import io.muster.keyspace.server.page.Assets;
import io.muster.keyspace.server.page.HtmlResponse;
import io.muster.keyspace.server.page.LivePages;
import io.muster.keyspace.server.page.LiveSource;
import io.muster.keyspace.server.page.PageTemplates;
import io.muster.keyspace.server.page.PageUpdate;
import io.muster.keyspace.server.raft.MemberView;
import io.muster.keyspace.server.web.Cors;
import io.muster.keyspace.server.web.FormBody;
import io.muster.keyspace.server.web.PlainText;
import io.muster.keyspace.server.web.PortUsage;
import io.muster.keyspace.server.web.RequestBody;
import io.muster.keyspace.server.web.RequestTarget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// Serves the pages. It never holds the thread that calls it.
public final class Console implements AutoCloseable {
    private static final String LOG_IN = "/log-in";
    private static final String LOG_OUT = "/log-out";

    /// Where etcd 0.4 had a page of this kind.
    private static final String DASHBOARD = "/mod/dashboard";

    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(2);

    private final Doorkeeper doorkeeper;
    private final PortUsage usage;
    private final Cors cors;
    private final int maxRequestBytes;
    private final MemberView member;
    private final Assets assets = new Assets();
    private final Overview overview;
    private final KeyPages keys;
    private final FormWrites writes;
    private final LivePages live = new LivePages();
    private final Template whole;
    private final Template still;
    private final Template changing;

    /// @param cors the other pages that may send forms
    /// @param maxRequestBytes the largest form
    public Console(MemberView member, Doorkeeper doorkeeper, PortUsage usage, Cors cors, int maxRequestBytes) {
        this.member = member;
        this.cors = cors;
        this.doorkeeper = doorkeeper;
        this.usage = usage;
        this.maxRequestBytes = maxRequestBytes;
        this.overview = new Overview(member);
        this.keys = new KeyPages(member, assets);
        this.writes = new FormWrites(member.keyspace(), usage.pendingWrites);
        PageTemplates templates = new PageTemplates(Console.class);
        this.whole = templates.compile("live-page");
        this.still = templates.compile("still-page");
        this.changing = templates.compile("live");
    }

    /// Whether a browser asks for a page here, or for a part of one.
    ///
    /// @param path decoded
    public static boolean isAskedFor(String path, Request request) {
        boolean isGet = request.getMethod().equals("GET");
        if (isGet && Assets.isPath(path)) {
            return true;
        }
        boolean isShown = path.equals("/") || path.startsWith(DASHBOARD);
        boolean takesForms = path.equals(LOG_IN) || path.equals(LOG_OUT) || isKey(path);
        return (isGet
                        ? isShown || takesForms
                        : takesForms && request.getMethod().equals("POST"))
                && (AcceptHeader.asks(request.getHeaders()) || AcceptHeader.follows(request.getHeaders()));
    }

    /// Answers a request for which [#isAskedFor] is true.
    public void serve(String path, Request request, Response response, Callback callback) {
        if (Assets.isPath(path)) {
            if (!assets.serve(path, response, callback)) {
                Response.writeError(request, response, callback, 404);
            }
            return;
        }
        if (path.startsWith(DASHBOARD)) {
            moveOn("/", response, callback);
        } else if (request.getMethod().equals("GET")) {
            doorkeeper.admit(
                    request,
                    response,
                    callback,
                    visitor -> later(request, response, callback, () -> {
                        PageFields query =
                                PageFields.of(RequestTarget.of(request).query());
                        if (AcceptHeader.follows(request.getHeaders())) {
                            live.follow(updates(path, query, visitor), request, response, callback);
                        } else {
                            show(page(path, query, visitor), response, callback);
                        }
                    }));
        } else if (cors.isForeign(request)) {
            PlainText.sendAndClose(403, Cors.refusal(request) + "\n", response, callback);
        } else if (path.equals(LOG_OUT)) {
            doorkeeper.logOut(request, response);
            moveOn("/", response, callback);
        } else {
            RequestBody.read(request, response, maxRequestBytes, usage, new RequestBody.Reader() {
                @Override
                public void onBody(byte[] body) {
                    String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
                    PageFields form = PageFields.of(FormBody.of(type, body).fields());
                    take(path, form, request, response, callback);
                }

                @Override
                public void onFault(RequestBody.Fault fault) {
                    int status = fault == RequestBody.Fault.TOO_LARGE ? 413 : 503;
                    Response.writeError(request, response, callback, status, "cannot read the form: " + fault);
                }
            });
        }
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
                    doorkeeper.admit(
                            request,
                            response,
                            callback,
                            visitor -> later(request, response, callback, () -> {
                                String error = "Invalid username or password.";
                                show(entry(visitor, form, 403, name, error), response, callback);
                            }));
                }
            });
            return;
        }
        Key key = key(path);
        doorkeeper.admit(
                request,
                response,
                callback,
                visitor -> later(request, response, callback, () -> {
                    switch (writes.carryOut(key, form, visitor)) {
                        // Reloading the page must not write again.
                        case FormAnswer.Done done -> moveOn(done.next(), response, callback);
                        case FormAnswer.Refused refused ->
                            show(keys.again(key, form, visitor, refused), response, callback);
                    }
                }));
    }

    private ConsolePage page(String path, PageFields query, Visitor visitor) {
        if (path.equals("/")) {
            ClusterPart cluster = overview.now();
            String title = cluster.headline() + " – Muster";
            return new ConsolePage(
                    200, assets, title, cluster.headline() + ".", "/", visitor, cluster, null, null, null, null);
        }
        return isKey(path) ? keys.page(key(path), query, visitor) : entry(visitor, query, 200, "", "");
    }

    private ConsolePage entry(Visitor visitor, PageFields fields, int status, String name, String error) {
        var entry = new ConsolePage.LogInPart(name, error);
        return new ConsolePage(
                status, assets, "Log in – Muster", "", fields.get("back"), visitor, null, null, null, null, entry);
    }

    private LiveSource updates(String path, PageFields query, Visitor visitor) {
        // To search again and again at each change would cost too much.
        boolean isWatched = isKey(path) && query.get("search").isEmpty();
        return new LiveSource() {
            @Override
            public AutoCloseable subscribe(Runnable changed) {
                return isWatched ? KeySubscription.begin(member.keyspace(), List.of(key(path)), changed) : () -> {};
            }

            @Override
            public Optional<PageUpdate> now() {
                ConsolePage page = page(path, query, visitor);
                return Optional.of(new PageUpdate(page.title(), page.announcement(), changing.execute(page)));
            }

            @Override
            public Duration patience() {
                return path.equals("/") ? LOOK_INTERVAL : LiveSource.super.patience();
            }
        };
    }

    private void show(ConsolePage page, Response response, Callback callback) {
        Template template = page.entry() == null ? whole : still;
        HtmlResponse.answer(page.status(), template.execute(page), response, callback);
    }

    private static void moveOn(String address, Response response, Callback callback) {
        response.setStatus(303);
        response.getHeaders().put(HttpHeader.LOCATION, address);
        response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        response.write(true, null, callback);
    }

    private static void later(Request request, Response response, Callback callback, Runnable task) {
        Thread.ofVirtual().name("page").start(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                Response.writeError(request, response, callback, e);
            }
        });
    }

    private static boolean isKey(@Nullable String path) {
        return path != null && (path.equals(KeyLink.PREFIX) || path.startsWith(KeyLink.PREFIX + "/"));
    }

    private static Key key(String path) {
        return Key.of(path.substring(KeyLink.PREFIX.length()));
    }
}
