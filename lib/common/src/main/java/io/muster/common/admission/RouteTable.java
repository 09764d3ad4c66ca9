package io.muster.common.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of a port. It is filled before the port serves, and then only read. The debug log lists every route.
///
/// @param <Q> the transport's request
/// @param <T> what serves a route
public final class RouteTable<Q, T> {

    private static final Logger LOG = LoggerFactory.getLogger(RouteTable.class);

    private final String port;
    private final Set<Audience> checked;
    private final List<Entry<Q, T>> entries = new ArrayList<>();

    /// A route and what serves it.
    ///
    /// @param when a condition besides method and path, such as an `Accept` header
    public record Entry<Q, T>(Route route, Predicate<Q> when, T target) {}

    /// @param port the port's name in the log
    /// @param checked the audiences that this port can tell from other callers
    public RouteTable(String port, Set<Audience> checked) {
        this.port = port;
        this.checked = Set.copyOf(checked);
    }

    /// Adds a route. The first route that matches a request serves it.
    public void add(Route route, T target) {
        add(route, _ -> true, target);
    }

    /// Adds a route for requests that also meet a condition.
    ///
    /// @throws IllegalArgumentException if the port cannot check the route's audience
    public void add(Route route, Predicate<Q> when, T target) {
        if (!checked.contains(route.audience())) {
            throw new IllegalArgumentException("the " + port + " port cannot check the audience of " + route);
        }
        entries.add(new Entry<>(route, when, target));
        LOG.debug(
                "route port={} method={} path={} audience={} body={} max-bytes={}",
                port,
                route.method(),
                route.path(),
                route.audience(),
                route.body().format(),
                route.body().maxBytes());
    }

    /// The entry that serves a request; null if there is none. Allocates nothing.
    public @Nullable Entry<Q, T> find(String method, String path, Q request) {
        for (int i = 0; i < entries.size(); i++) {
            Entry<Q, T> entry = entries.get(i);
            if (entry.route().matches(method, path) && entry.when().test(request)) {
                return entry;
            }
        }
        return null;
    }
}
