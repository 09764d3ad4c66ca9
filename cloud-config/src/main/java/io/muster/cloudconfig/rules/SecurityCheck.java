package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.schema.Schema;
import io.muster.cloudconfig.schema.Suggestion;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Rejects a document whose ignored parts hold a security setting. Applying the rest would start a service without it.
public final class SecurityCheck {
    private static final Pattern SERVICE = Pattern.compile("(?i)etcd|coreos|flatcar|fleet|locksmith|flannel");
    private static final Pattern KEY = Pattern.compile("(?m)(?:^|[\\s{,])([A-Za-z][\\w-]*+) ?[:=]");
    /// A limit on searches for a similar key, which are slow.
    private static final int MAX_GUESSES = 500;

    private final Map<Position, String> ignored = new LinkedHashMap<>();
    private final Set<Position> used = new HashSet<>();
    private int guesses;

    /// Notes a key that takes effect. An anchor can put it in an ignored place too.
    void used(YamlNode.Entry entry) {
        used.add(entry.at());
    }

    /// Notes a key that does not exist in its section.
    ///
    /// @param path of the section
    void unknown(YamlNode.Entry entry, String path) {
        String name = entry.key().replace('-', '_');
        if (Schema.DOCUMENT.keys().containsKey(name) && !name.equals("coreos")) {
            return;
        }
        key(entry, path.equals("coreos") || OptionSection.holds(path + "."));
        // the sections of cloud-init have certificates and passwords of their own
        if (path.startsWith("coreos")
                || SERVICE.matcher(name).find()
                || Schema.sectionOf(name).isPresent()
                || Suggestion.among(List.of("coreos", "etcd2"), name).isPresent()) {
            below(entry.value());
        }
    }

    /// Notes a value of the wrong type.
    ///
    /// @param path of its key
    /// @param at the position of that key
    void wrongType(YamlNode value, String path, Position at) {
        String key = path.substring(path.lastIndexOf('.') + 1);
        if (OptionSection.holds(path)
                && (!isEmpty(value) || isClusterSecret(key))
                && (SecurityKeys.hasWord(key) || listensOnTls(key, value))) {
            ignored.put(at, key);
        } else if (path.startsWith("coreos")) {
            below(value);
        }
    }

    /// Notes a key whose value a later one replaces.
    void replaced(YamlNode.Entry first, YamlNode.Entry second, String path, Report.Builder report) {
        if (OptionSection.holds(path + ".")
                && SecurityKeys.hasWord(first.key())
                && first.value() instanceof YamlNode.Scalar a
                && second.value() instanceof YamlNode.Scalar b
                && !a.value().isEmpty()
                && !isEmpty(a)
                && !a.value().equals(b.value())) {
            SecurityKeys.reject(first.at(), first.key(), ", because it is set again", "keep one of the two", report);
        }
    }

    /// Checks the text of a further YAML document, which is not read.
    public static void secondDocument(String text, Position at, Report.Builder report) {
        keysIn(text)
                .or(() -> SecurityKeys.inUnit(text))
                .ifPresent(
                        key -> SecurityKeys.reject(at, key, " in the second document", "join the documents", report));
    }

    void report(Report.Builder report) {
        ignored.forEach((at, key) -> {
            if (!used.contains(at)) {
                SecurityKeys.reject(at, key, "", "correct its spelling, type or indentation, or remove it", report);
            }
        });
    }

    /// @param amongOptions whether only options of services are expected here, so that a word is enough
    private void key(YamlNode.Entry entry, boolean amongOptions) {
        if (isEmpty(entry.value()) && !entry.key().contains(":") && !isClusterSecret(entry.key())) {
            return;
        }
        Optional<String> meant = ++guesses > MAX_GUESSES ? Optional.empty() : SecurityKeys.nearest(entry.key());
        if (isClusterSecret(entry.key())
                || (amongOptions && SecurityKeys.hasWord(entry.key()))
                || SecurityKeys.isOption(entry.key().replace('-', '_'))
                || meant.filter(option -> SecurityKeys.isOption(option) || listensOnTls(option, entry.value()))
                        .isPresent()) {
            ignored.put(entry.at(), entry.key());
        }
    }

    private void below(YamlNode tree) {
        switch (tree) {
            case YamlNode.Sequence list -> list.items().forEach(this::below);
            case YamlNode.Mapping mapping -> mapping.entries().forEach(entry -> unknown(entry, "coreos"));
            case YamlNode.Scalar scalar ->
                keysIn(scalar.value())
                        .or(() -> SecurityKeys.inUnit(scalar.value()))
                        .ifPresent(key -> ignored.putIfAbsent(scalar.at(), key));
        }
    }

    private static Optional<String> keysIn(String text) {
        return KEY.matcher(text)
                .results()
                .map(hit -> hit.group(1))
                .filter(key -> SecurityKeys.isOption(key.replace('-', '_')))
                .findFirst();
    }

    /// Without such an option, the member listens on its default URLs, without TLS.
    private static boolean listensOnTls(String option, YamlNode value) {
        return option.startsWith("listen")
                && switch (value) {
                    case YamlNode.Scalar scalar -> scalar.value().contains("https://");
                    case YamlNode.Sequence list -> list.items().stream().anyMatch(item -> listensOnTls(option, item));
                    case YamlNode.Mapping _ -> false;
                };
    }

    /// An empty secret comes from a template with an unset variable, and must not mean "no secret".
    private static boolean isClusterSecret(String key) {
        return key.matches("(?i)cluster[-_ ]?secret([-_]file)?");
    }

    private static boolean isEmpty(YamlNode value) {
        return value instanceof YamlNode.Scalar scalar && scalar.style() == YamlNode.Style.NULL;
    }
}
