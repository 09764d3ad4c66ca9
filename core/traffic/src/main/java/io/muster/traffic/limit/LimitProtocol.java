package io.muster.traffic.limit;

import java.util.List;
import java.util.Optional;

/// The JSON messages of `etcdctl limit`. All routes are for administrators.
public final class LimitProtocol {

    /// GET returns a [LimitList].
    public static final String LIST = "/muster/limits";

    /// POST takes a [NamedLimit], and returns a [LimitChanged].
    public static final String SET = "/muster/limits/set";

    /// POST takes a [LimitedName], and returns a [LimitChanged].
    public static final String REMOVE = "/muster/limits/remove";

    public static final String ROOT = "root";

    public static final String RATE_RULE = "give a whole number of requests per second, from 1 to 1000000";

    /// The error for a limited client that enables authentication, where it could be root.
    public static final String NO_SELF_PROMOTION =
            "a client with a request limit cannot enable authentication; use another certificate";

    private static final int MAX_RATE = 1_000_000;

    private LimitProtocol() {}

    public record NamedLimit(String name, long perSecond) {}

    public record LimitedName(String name) {}

    /// The limits, ordered by name.
    public record LimitList(List<NamedLimit> limits) {}

    /// A change that the cluster has applied.
    ///
    /// @param warning why the limit may have no effect; empty if there is no reason
    public record LimitChanged(String warning) {}

    public static boolean isRate(long perSecond) {
        return perSecond >= 1 && perSecond <= MAX_RATE;
    }

    /// Why this name cannot have a limit, with the remedy. The text does not repeat the name.
    public static Optional<String> objection(String name) {
        if (name.equals(ROOT)) {
            return Optional.of("root is never limited; give the application a user or certificate of its own");
        }
        return name.matches("[^\\p{Cc}\\p{Cf}\\p{Cs}]{1,256}")
                ? Optional.empty()
                : Optional.of("use the name of a user or certificate: 1 to 256 characters, without control characters");
    }
}
