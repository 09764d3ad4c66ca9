package io.muster.keyspace.server.config;

import io.muster.flags.Booleans;
import io.muster.flags.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A flag of the server, on the command line and as an `ETCD_*` variable.
///
/// @param preset the default as the user would type it; empty when there is none or another flag decides
/// @param use whether this build uses the flag
record Flag(String name, Kind kind, String preset, Use use, String about) {
    /// The kind of values that a flag accepts. Malformed values are rejected from every source.
    sealed interface Kind {
        record Text() implements Kind {}

        /// Text that no log may show.
        record Secret() implements Kind {}

        /// A flag that may have no value, which means true. It never uses the next argument as its value.
        record Switch() implements Kind {}

        /// A whole number, not negative.
        record Count() implements Kind {}

        /// A number of seconds, possibly with a fraction.
        record Seconds() implements Kind {}

        /// A time with its unit, such as `500ms`.
        record Timespan() implements Kind {
            static final Duration MAX = Duration.ofDays(30);
        }

        record Choice(List<String> words) implements Kind {}

        /// `http://host:port`, several separated by commas.
        record Urls() implements Kind {}

        /// The `host:port` of etcd 0.4.
        ///
        /// @param bare whether the port may be omitted
        record Address(boolean bare) implements Kind {}

        /// A former flag that accepts any value or none and is ignored.
        record Bygone() implements Kind {}

        /// A former flag that is rejected; the remedy names its replacement.
        ///
        /// @param alone whether it may have no value
        record Refused(boolean alone, String remedy) implements Kind {}

        /// Whether the flag may have no value, and never uses the next argument as one.
        default boolean standsAlone() {
            return switch (this) {
                case Switch _, Bygone _ -> true;
                case Refused refused -> refused.alone;
                case Text _, Secret _, Count _, Seconds _, Timespan _, Choice _, Urls _, Address _ -> false;
            };
        }
    }

    /// The effect of a flag.
    enum Use {
        OBEYED,
        /// Accepted without effect, and named in a warning.
        WITHOUT_EFFECT
    }

    /// The environment variable of this flag.
    String variable() {
        return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// The reason why the flag cannot have this value; empty when it can.
    Optional<String> fault(String value) {
        return switch (kind) {
            case Kind.Text _, Kind.Secret _, Kind.Bygone _ -> Optional.empty();
            case Kind.Switch _ -> faultUnless(Booleans.parse(value).isPresent(), "use true or false");
            case Kind.Count _ -> faultUnless(value.matches("[0-9]+"), "use a whole number, not negative");
            case Kind.Seconds _ ->
                faultUnless(value.matches("[0-9]{1,9}(\\.[0-9]{0,9})?"), "use a number of seconds, such as 1.5");
            case Kind.Timespan _ ->
                faultUnless(
                        Durations.parse(value, Kind.Timespan.MAX).isPresent(),
                        "use a time with its unit, such as 500ms, 2s or 1m");
            case Kind.Choice choice ->
                faultUnless(choice.words().contains(value), "use one of " + String.join(", ", choice.words()));
            case Kind.Urls _ -> ServerUrl.faultInUrls(value);
            case Kind.Address address -> ServerUrl.faultInAddress(value, address.bare());
            case Kind.Refused refused ->
                Optional.of("flag \"-" + name + "\" is no longer supported; " + refused.remedy());
        };
    }

    private static Optional<String> faultUnless(boolean sound, String fault) {
        return sound ? Optional.empty() : Optional.of(fault);
    }
}
