package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.cloudconfig.schema.Suggestion;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Recognizes the settings without which a service would be more open than intended.
final class SecurityKeys {
    private static final Pattern WORDS = Pattern.compile("tls|ssl|cert|cipher|crl|auth(?!or)|secur|secret|passw(or)?d"
            + "|bcrypt|(white|allow)_?list|allowed|trusted|(ca|key|token)_?file|(^|_)ca($|_)|^(peer_|client_)?key$"
            + "|(join|discovery|etcd)_?(user|key(?!_?pre))|(en|dis)able_?v[23]|v2_?deprecation|grpc_?gateway"
            + "|no_?ui|san_verif|remote_?journal");

    private static final Set<String> OPTIONS = Stream.concat(
                    Stream.of(SecretOption.KEY),
                    Stream.of(OptionSection.values()).flatMap(section -> section.options().stream()))
            .collect(Collectors.toCollection(TreeSet::new));

    private SecurityKeys() {}

    /// Whether this is the exact name of a security option.
    static boolean isOption(String name) {
        return OPTIONS.contains(name) && hasWord(name);
    }

    /// Whether a key has a word of security settings, such as `cert`.
    static boolean hasWord(String key) {
        return WORDS.matcher(normal(key)).find();
    }

    /// The option that a key is, or is a misspelling of.
    static Optional<String> nearest(String key) {
        return Suggestion.among(OPTIONS, normal(key));
    }

    /// The first security option that a unit or environment file sets.
    static Optional<String> inUnit(String text) {
        return Stream.concat(MemberUnitTexts.variablesIn(text), MemberUnitTexts.flagsIn(text))
                .filter(SecurityKeys::isOption)
                .findFirst();
    }

    static void reject(Position at, String key, String why, String remedy, Report.Builder report) {
        report.error(
                at,
                FindingCode.SECURITY_SETTING,
                "%s looks like a security setting and would be ignored%s".formatted(Quoted.of(key), why),
                remedy);
    }

    private static String normal(String key) {
        return key.toLowerCase(Locale.ROOT).replace('-', '_');
    }
}
