package io.muster.api.console;

import com.samskivert.mustache.Template;
import io.muster.api.clients.ClientSurvey;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.http.page.AcceptHeader;
import io.muster.http.page.Assets;
import io.muster.http.page.LivePages;
import io.muster.http.page.LiveSource;
import io.muster.http.page.Page;
import io.muster.http.page.PageSender;
import io.muster.http.page.PageTemplates;
import io.muster.http.page.PageUpdate;
import io.muster.http.server.Cors;
import io.muster.http.server.Exchange;
import io.muster.http.server.FormBody;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.RouteHandler;
import io.muster.http.server.Routes;
import io.muster.traffic.inventory.ClientRow;
import io.muster.traffic.inventory.ClusterClients;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Serves the page of the clients to the administrators of either API. It never holds the thread that calls it.
public final class ClientsConsole implements RouteHandler, AutoCloseable {
    public static final String PATH = "/clients";

    private static final int ROWS_MAX = 200;
    private static final Duration REFRESH = Duration.ofSeconds(2);

    private final ClientSurvey survey;
    private final Doorkeeper doorkeeper;
    private final Cors cors;
    private final BooleanSupplier v2;
    private final boolean v3;
    private final Assets assets = new Assets();
    private final PageSender pages;
    private final LivePages live;
    private final Template whole;
    private final Template still;
    private final Template changing;

    /// The model of the page, which has either the list or the log-in form.
    record Model(
            Assets assets,
            String title,
            Banner banner,
            String here,
            @Nullable Listed clients,
            ConsolePage.@Nullable LogInPart entry) {}

    /// The list.
    ///
    /// @param omitted how many further clients there are
    record Listed(List<ClientRow> rows, List<String> gaps, List<String> restarts, int omitted) {
        boolean omits() {
            return omitted > 0;
        }
    }

    /// @param v2 whether the member has pages for v2 keys
    /// @param v3 whether it has pages for v3 keys
    public ClientsConsole(
            ClientSurvey survey, Doorkeeper doorkeeper, PortUsage usage, Cors cors, BooleanSupplier v2, boolean v3) {
        this.survey = survey;
        this.doorkeeper = doorkeeper;
        this.cors = cors;
        this.v2 = v2;
        this.v3 = v3;
        this.pages = new PageSender(usage.responseBytes);
        this.live = new LivePages(pages);
        PageTemplates templates = new PageTemplates(ClientsConsole.class);
        this.whole = templates.compile("live-page");
        this.still = templates.compile("still-page");
        this.changing = templates.compile("live");
    }

    /// Adds the routes, which exist only for browsers.
    public static void addTo(Routes routes, RouteHandler console) {
        for (Route route : List.of(
                new Route("GET", PATH, Audience.ANYONE_IDENTIFIED, Body.IGNORED),
                new Route("POST", PATH + Console.LOG_IN, Audience.ANYONE_IDENTIFIED, Body.flat(64 << 10)),
                new Route("POST", PATH + Console.LOG_OUT, Audience.ANYONE, Body.IGNORED))) {
            routes.add(
                    route,
                    exchange -> AcceptHeader.asks(exchange.request().getHeaders())
                            || AcceptHeader.follows(exchange.request().getHeaders()),
                    console);
        }
    }

    @Override
    public void serve(Exchange exchange) {
        exchange.attach();
        Request request = exchange.request();
        if (request.getMethod().equals("GET")) {
            Supplier<Doorkeeper.Standing> standing = doorkeeper.standing(request);
            PageSender.later(request, exchange.response(), exchange.callback(), () -> show(standing, exchange));
        } else if (cors.isForeign(request)) {
            PlainText.sendAndClose(403, Cors.refusal(request) + "\n", exchange.response(), exchange.callback());
        } else if (exchange.path().endsWith(Console.LOG_OUT)) {
            doorkeeper.logOut(request, exchange.response());
            Console.moveOn(PATH, exchange.response(), exchange.callback());
        } else {
            logIn(exchange);
        }
    }

    @Override
    public void close() {
        live.close();
    }

    private void show(Supplier<Doorkeeper.Standing> standing, Exchange exchange) {
        var updates = new Updates(standing);
        if (AcceptHeader.follows(exchange.request().getHeaders())) {
            live.follow(updates, exchange.request(), exchange.response(), exchange.callback());
            return;
        }
        updates.prepare();
        Model model = updates.model();
        pages.build(
                () -> model.clients() == null ? new Page(403, still, model) : new Page(200, whole, model),
                exchange.response(),
                exchange.callback());
    }

    private void logIn(Exchange exchange) {
        Request request = exchange.request();
        String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
        PageFields form = PageFields.of(FormBody.of(type, exchange.body()).fields());
        String name = form.asWritten("name");
        doorkeeper.logIn(name, form.asWritten("password"), request, exchange.response(), exchange.callback(), right -> {
            if (right) {
                Console.moveOn(PATH, exchange.response(), exchange.callback());
                return;
            }
            var page = new Page(403, still, entry("", name, "Invalid username or password, or no root role."));
            PageSender.later(
                    request,
                    exchange.response(),
                    exchange.callback(),
                    () -> pages.send(page, exchange.response(), exchange.callback()));
        });
    }

    private Model entry(String user, String name, String error) {
        return new Model(assets, "Log in – Muster", banner(user), PATH, null, new ConsolePage.LogInPart(name, error));
    }

    private Banner banner(String user) {
        return new Banner(v2.getAsBoolean(), v3, Banner.Section.CLIENTS, user, "");
    }

    private final class Updates implements LiveSource {
        private final Supplier<Doorkeeper.Standing> standing;
        private @Nullable Listed listed;

        Updates(Supplier<Doorkeeper.Standing> standing) {
            this.standing = standing;
        }

        @Override
        public AutoCloseable subscribe(Runnable changed) {
            return () -> {};
        }

        @Override
        public void prepare() {
            listed = null;
            if (standing.get().administrator()) {
                ClusterClients report = survey.cluster().join();
                List<ClientRow> rows = ClientRow.of(report, ROWS_MAX);
                listed = new Listed(
                        rows, report.gaps(), report.restarts(), report.clients().size() - rows.size());
            }
        }

        @Override
        public Optional<PageUpdate> now() {
            Model model = model();
            return Optional.of(new PageUpdate(model.title(), "", changing, model));
        }

        @Override
        public Duration patience() {
            return REFRESH;
        }

        Model model() {
            String user = standing.get().user();
            return listed == null
                    ? entry(
                            user,
                            "",
                            "Only a user with the root role, or the certificate of root, may see the clients.")
                    : new Model(assets, "Clients – Muster", banner(user), PATH, listed, null);
        }
    }
}
