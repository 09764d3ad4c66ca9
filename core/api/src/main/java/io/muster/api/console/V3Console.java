package io.muster.api.console;

import com.samskivert.mustache.Template;
import io.muster.api.clients.CallerLookup;
import io.muster.api.v3.port.V3Port;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.http.page.Assets;
import io.muster.http.page.Page;
import io.muster.http.page.PageSender;
import io.muster.http.page.PageTemplates;
import io.muster.http.server.Cors;
import io.muster.http.server.Exchange;
import io.muster.http.server.FormBody;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RequestTarget;
import io.muster.http.server.RouteHandler;
import io.muster.member.MemberStores;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;

/// Serves the pages of v3 keys. A session counts for them only as long as the token that the v3 API has issued.
public final class V3Console implements RouteHandler {
    private static final Duration SCAN_TIME = Duration.ofSeconds(10);

    private static final Set<V3Error.Code> TEMPORARY =
            Set.of(V3Error.Code.UNAVAILABLE, V3Error.Code.RESOURCE_EXHAUSTED);

    // Short enough for a response header.
    private static final Pattern OWN_PAGE =
            Pattern.compile(V3ConsoleRoutes.PREFIX + "(/key|/revision|/space)?(\\?[!-~]{0,7000})?");

    private final V3Port port;
    private final Cors cors;
    private final BooleanSupplier v2;
    private final Overview overview;
    private final StoreFacts store;
    private final Doorkeeper doorkeeper;
    private final PageSender pages;
    private final Assets assets = new Assets();
    private final PageTemplates templates = new PageTemplates(V3Console.class);
    private final Map<String, Template> compiled = new ConcurrentHashMap<>();

    record Framed(Assets assets, String title, Banner banner, Object part) {}

    /// @param cors the other pages that may send forms
    /// @param v2 whether the member has pages for v2 keys
    public V3Console(
            MemberStores member,
            V3Port port,
            Doorkeeper doorkeeper,
            PortUsage usage,
            Cors cors,
            BooleanSupplier v2,
            StoreFacts store) {
        this.port = port;
        this.cors = cors;
        this.v2 = v2;
        this.store = store;
        this.overview = new Overview(member);
        this.doorkeeper = doorkeeper;
        // With turns of their own, pages that wait for a quorum do not delay the page that explains why.
        this.pages = new PageSender(usage.responseBytes);
    }

    /// Responds to a request for one of the [V3ConsoleRoutes], and blocks until then.
    @Override
    public void serve(Exchange exchange) {
        Doorkeeper.V3Login login = doorkeeper.v3Login(exchange.request());
        EndPoint endPoint =
                exchange.request().getConnectionMetaData().getConnection().getEndPoint();
        V3Visit visit =
                new V3Visit(port, endPoint, CallerLookup.ofGateway(exchange.request()), login.user(), login.token());
        boolean changesLogin =
                List.of(V3ConsoleRoutes.LOG_IN, V3ConsoleRoutes.LOG_OUT).contains(exchange.path());
        if (login.untried().isPresent() && !changesLogin) {
            visit = carryOver(visit, login.untried().get(), exchange);
        }
        if (exchange.path().equals("/")) {
            members(visit, exchange);
        } else if (exchange.request().getMethod().equals("GET")) {
            show(visit, exchange);
        } else if (cors.isForeign(exchange.request())) {
            PlainText.sendAndClose(
                    403, Cors.refusal(exchange.request()) + "\n", exchange.response(), exchange.callback());
        } else if (exchange.path().equals(V3ConsoleRoutes.LOG_OUT)) {
            doorkeeper.logOut(exchange.request(), exchange.response());
            Console.moveOn(V3ConsoleRoutes.PREFIX, exchange.response(), exchange.callback());
        } else if (exchange.path().equals(V3ConsoleRoutes.LOG_IN)) {
            logIn(visit, exchange);
        } else {
            write(visit, exchange);
        }
    }

    // Not at the login itself, which needs no quorum, and must not start the v3 services of a v2-only member.
    private V3Visit carryOver(V3Visit visit, String password, Exchange exchange) {
        switch (authenticate(visit, visit.user(), password)) {
            case Result.Ok<AuthenticateResponse> ok -> {
                String token = ok.value().getToken();
                doorkeeper.triedV3(exchange.request(), token);
                return new V3Visit(port, visit.endPoint(), visit.caller(), visit.user(), token);
            }
            case Result.Failed<AuthenticateResponse> failed -> {
                if (!TEMPORARY.contains(failed.error().code())) {
                    doorkeeper.triedV3(exchange.request(), visit.token());
                }
                return visit;
            }
        }
    }

    private static Result<AuthenticateResponse> authenticate(V3Visit visit, String name, String password) {
        return visit.call(
                "etcdserverpb.Auth/Authenticate",
                AuthenticateRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build(),
                AuthenticateResponse.class);
    }

    private void members(V3Visit visit, Exchange exchange) {
        Result<V3View> members = visit.call(
                        "etcdserverpb.Cluster/MemberList",
                        MemberListRequest.getDefaultInstance(),
                        MemberListResponse.class)
                .map(_ -> overview.now().withStore(mayReadStatus(visit) ? store.now() : List.of()))
                .map(cluster -> new V3View(200, "v3-members", cluster.headline(), cluster));
        V3View view = V3Refusal.unless(members, visit, V3ConsoleRoutes.PREFIX);
        pages.send(framed(view, visit, Banner.Section.MEMBERS), exchange.response(), exchange.callback());
    }

    // In some modes, anyone may list the members.
    private static boolean mayReadStatus(V3Visit visit) {
        return visit.call("etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.class)
                instanceof Result.Ok;
    }

    private void show(V3Visit visit, Exchange exchange) {
        String query = RequestTarget.of(exchange.request()).query();
        String here = ownPage(exchange.path() + (query == null ? "" : "?" + query));
        pages.build(
                () -> framed(V3Refusal.unless(read(exchange.path(), PageFields.of(query), visit), visit, here), visit),
                exchange.response(),
                exchange.callback());
    }

    private static Result<V3View> read(String path, PageFields query, V3Visit visit) {
        return switch (path) {
            case V3ConsoleRoutes.KEY -> V3KeyPart.read(visit, query, null);
            case V3ConsoleRoutes.REVISION -> V3RevisionPart.read(visit, query);
            case V3ConsoleRoutes.SPACE -> V3SpacePart.read(visit, query, SCAN_TIME);
            default -> V3PrefixPart.read(visit, query);
        };
    }

    private void write(V3Visit visit, Exchange exchange) {
        switch (pages.inTurn(() -> V3FormWrites.carryOut(form(exchange), visit))) {
            // Reloading the page must not write again.
            case FormAnswer.Done done -> Console.moveOn(done.next(), exchange.response(), exchange.callback());
            case FormAnswer.Refused refused ->
                pages.build(
                        () -> {
                            PageFields form = form(exchange);
                            Result<V3View> again = V3KeyPart.read(visit, form, refused);
                            return framed(V3Refusal.unlessShownAgain(again, visit, form, refused), visit);
                        },
                        exchange.response(),
                        exchange.callback());
        }
    }

    private void logIn(V3Visit visit, Exchange exchange) {
        PageFields form = form(exchange);
        String back = ownPage(form.get("back"));
        String name = form.asWritten("name");
        String password = form.asWritten("password");
        switch (authenticate(visit, name, password)) {
            case Result.Ok<AuthenticateResponse> ok ->
                doorkeeper.logInAfterV3(
                        name,
                        password,
                        ok.value().getToken(),
                        exchange.request(),
                        exchange.response(),
                        exchange.callback(),
                        () -> Console.moveOn(back, exchange.response(), exchange.callback()));
            case Result.Failed<AuthenticateResponse> failed ->
                pages.send(
                        framed(V3Refusal.ofLogIn(failed.error(), name, back), visit),
                        exchange.response(),
                        exchange.callback());
        }
    }

    private Page framed(V3View view, V3Visit visit) {
        return framed(view, visit, Banner.Section.V3_KEYS);
    }

    private Page framed(V3View view, V3Visit visit, Banner.Section section) {
        Banner banner = new Banner(v2.getAsBoolean(), true, section, visit.user(), "");
        return new Page(
                view.status(),
                compiled.computeIfAbsent(view.template(), templates::compile),
                new Framed(assets, view.title() + " – Muster", banner, view.part()));
    }

    private static PageFields form(Exchange exchange) {
        String type = exchange.request().getHeaders().get(HttpHeader.CONTENT_TYPE);
        return PageFields.of(FormBody.of(type, exchange.body()).fields());
    }

    private static String ownPage(String address) {
        return Optional.of(address).filter(OWN_PAGE.asMatchPredicate()).orElse(V3ConsoleRoutes.PREFIX);
    }
}
