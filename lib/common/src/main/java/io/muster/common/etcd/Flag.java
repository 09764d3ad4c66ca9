package io.muster.common.etcd;

import io.muster.common.flags.Booleans;
import io.muster.common.flags.Durations;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A flag of the server, on the command line and as an `ETCD_*` variable.
///
/// @param preset the default as the user would type it; empty when there is none or another flag decides
/// @param use whether this build uses the flag
public record Flag(String name, Kind kind, String preset, Use use, String about) {
    /// The kind of values that a flag accepts. Malformed values are rejected from every source.
    public sealed interface Kind {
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
            public static final Duration MAX = Duration.ofDays(30);
        }

        /// Any duration in Go's notation, including `0`.
        record Interval() implements Kind {
            static final String FORM = "[+-]?(0|(([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)){1,9})";
        }

        /// Text that matches a regular expression.
        record Matching(String form, String remedy) implements Kind {}

        /// `Name=true`, several separated by commas.
        record FeatureGates() implements Kind {
            public static final String INITIAL_CHECK = "InitialCorruptCheck";
            static final List<String> NAMES = List.of(
                    "AllAlpha",
                    "AllBeta",
                    "CompactHashCheck",
                    "FastLeaseKeepAlive",
                    INITIAL_CHECK,
                    "LeaseCheckpoint",
                    "LeaseCheckpointPersist",
                    "PriorityRequest",
                    "SetMemberLocalAddr",
                    "StopGRPCServiceOnDefrag",
                    "TxnModeWriteWithSharedBuffer");

            /// Whether a valid list turns a gate on. The last mention counts.
            public static boolean isOn(String list, String name) {
                boolean on = false;
                for (String gate : list.split(",", -1)) {
                    String[] parts = gate.split("=", 2);
                    if (parts[0].strip().equals(name)) {
                        on = Booleans.parse(parts[1].strip()).orElse(false);
                    }
                }
                return on;
            }
        }

        record Choice(List<String> words) implements Kind {}

        /// `http://host:port`, several separated by commas.
        record Urls() implements Kind {}

        /// A [HostList].
        record Hosts() implements Kind {}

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
                default -> false;
            };
        }
    }

    /// The effect of a flag.
    public enum Use {
        OBEYED,
        /// Accepted without effect, and named in a warning.
        WITHOUT_EFFECT,
        /// Refused unless it is empty or has its default value, in any form that a [Kind.Matching] allows. The flag's
        /// description is the remedy.
        REFUSED
    }

    /// The environment variable of this flag.
    public String variable() {
        return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// The value, with Go's `0x10`, `0o20`, `0b10000` and `1_000` as decimal numbers if the flag takes one.
    public String decimal(String value) {
        if (!(kind instanceof Kind.Count || kind instanceof Kind.Matching)
                || !value.matches(
                        "(?i)[0-9]{1,3}(_[0-9]{1,3}){1,9}|0x[0-9a-f_]{0,30}[0-9a-f]|0o[0-7]{1,22}|0b[01]{1,64}")) {
            return value;
        }
        String digits = value.replace("_", "");
        return switch (Character.toLowerCase(digits.charAt(1))) {
            case 'x' -> new BigInteger(digits.substring(2), 16).toString();
            case 'o' -> new BigInteger(digits.substring(2), 8).toString();
            case 'b' -> new BigInteger(digits.substring(2), 2).toString();
            default -> digits;
        };
    }

    /// The reason why the flag cannot have this value; empty when it can.
    public Optional<String> fault(String value) {
        if (use == Use.REFUSED) {
            boolean isDefault = kind instanceof Kind.Matching form ? value.matches(form.form()) : value.equals(preset);
            return faultUnless(value.isEmpty() || isDefault, "--" + name + " is not supported: " + about);
        }
        if (value.isEmpty() && (kind instanceof Kind.Urls || (preset.isEmpty() && kind instanceof Kind.Choice))) {
            return Optional.empty();
        }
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
            case Kind.Interval _ ->
                faultUnless(value.matches(Kind.Interval.FORM), "use a time with its unit, such as 500ms, 2s or 1m");
            case Kind.Matching matching -> faultUnless(value.matches(matching.form()), matching.remedy());
            case Kind.FeatureGates _ -> faultInGates(value);
            case Kind.Choice choice ->
                faultUnless(choice.words().contains(value), "use one of " + String.join(", ", choice.words()));
            case Kind.Urls _ -> UrlSyntax.faultInUrls(value);
            case Kind.Hosts _ -> HostList.fault(value);
            case Kind.Address address -> UrlSyntax.faultInAddress(value, address.bare());
            case Kind.Refused refused ->
                Optional.of("flag \"-" + name + "\" is no longer supported; " + refused.remedy());
        };
    }

    private static Optional<String> faultInGates(String list) {
        for (String gate : list.split(",", -1)) {
            String[] parts = gate.split("=", 2);
            if (gate.isBlank()) {
                continue;
            }
            if (!Kind.FeatureGates.NAMES.contains(parts[0].strip())) {
                return Optional.of("unrecognized feature gate: " + parts[0].strip() + "; use one of "
                        + String.join(", ", Kind.FeatureGates.NAMES));
            }
            if (parts.length < 2 || Booleans.parse(parts[1].strip()).isEmpty()) {
                return Optional.of("use " + parts[0].strip() + "=true or " + parts[0].strip() + "=false");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> faultUnless(boolean sound, String fault) {
        return sound ? Optional.empty() : Optional.of(fault);
    }
}
