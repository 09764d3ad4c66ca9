package io.muster.dist;

import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import java.util.List;
import java.util.regex.Pattern;

/// A route as a running program has logged it.
record DeclaredRoute(String port, Route route) {

    /// The JVM option that makes a program log its routes.
    static final String LOGGING = "-Dorg.slf4j.simpleLogger.log." + RouteTable.class.getName() + "=debug";

    private static final Pattern LINE =
            Pattern.compile("route port=(\\S+) method=(\\S+) path=(\\S+) audience=(\\S+) body=(\\S+) max-bytes=(\\d+)");

    static List<DeclaredRoute> in(String log) {
        return LINE.matcher(log)
                .results()
                .map(line -> new DeclaredRoute(
                        line.group(1),
                        new Route(
                                line.group(2),
                                line.group(3),
                                Audience.valueOf(line.group(4)),
                                new Body(Body.Format.valueOf(line.group(5)), Integer.parseInt(line.group(6))))))
                .toList();
    }

    /// A method that the route serves.
    String method() {
        return route.method().equals(Route.ANY_METHOD) ? "PUT" : route.method();
    }

    /// Whether it is one of the console's v3 pages.
    boolean isV3Page() {
        return route.audience() == Audience.V3_USERS && route.path().startsWith("/kv");
    }

    /// A path that the route serves.
    String path(String token) {
        return route.path()
                .replace("{token}", token)
                .replaceAll("\\{\\w+}", "x")
                .replace(
                        "*",
                        switch (route.audience()) {
                            case UPSTREAM_USERS -> "v2/keys/x";
                            case V3_USERS -> "kv/range";
                            default -> "x";
                        });
    }
}
