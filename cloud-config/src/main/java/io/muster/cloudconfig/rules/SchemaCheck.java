package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.ContentEncoding;
import io.muster.cloudconfig.document.PrivateNetworkChoice;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.document.YamlNode.Style;
import io.muster.cloudconfig.document.YamlScalars;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.KeyType;
import io.muster.cloudconfig.schema.Schema;
import io.muster.cloudconfig.schema.SchemaKey;
import io.muster.cloudconfig.schema.Suggestion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/// The check of a document against the schema. A valid part becomes a `Value`. An invalid part is reported and
/// omitted, and the rest still applies.
public final class SchemaCheck {
    /// A limit on suggestions, because the search for a similar key is slow.
    private static final int MAX_GUESSES = 100;

    private final Report.Builder report;
    private final SecurityCheck security = new SecurityCheck();
    private boolean forIgnition;
    private int guesses;

    public SchemaCheck(Report.Builder report) {
        this.report = report;
    }

    /// The document as a section, or an empty section when it is not a mapping.
    public Value.Section document(YamlNode tree) {
        Value.Section document = top(tree);
        security.report(report);
        return document;
    }

    /// Notes a top-level key that is left to cloud-init. Call it before [#document].
    public void skip(YamlNode.Entry entry) {
        security.unknown(entry, "");
    }

    private Value.Section top(YamlNode tree) {
        IgnitionKeys.find(tree).ifPresent(key -> {
            forIgnition = true;
            report.warning(key.at(), FindingCode.OTHER_FORMAT, IgnitionKeys.sentence(key), IgnitionKeys.REMEDY);
        });
        return switch (tree) {
            case YamlNode.Mapping mapping -> {
                if (mapping.entries().isEmpty()) {
                    empty(report, mapping.at());
                }
                yield section(mapping, Schema.DOCUMENT, "");
            }
            case YamlNode.Sequence list -> notAMapping(list, "a list");
            case YamlNode.Scalar scalar
            when scalar.style() == Style.NULL -> {
                empty(report, scalar.at());
                yield new Value.Section(scalar.at(), Map.of());
            }
            case YamlNode.Scalar scalar
            when !TemplatePlaceholders.check(scalar, "the document", report) ->
                new Value.Section(scalar.at(), Map.of());
            case YamlNode.Scalar scalar -> notAMapping(scalar, Quoted.of(scalar.value()));
        };
    }

    /// Reports an empty document.
    public static void empty(Report.Builder report, Position at) {
        report.info(at, FindingCode.EMPTY_DOCUMENT, "the document has no keys, so it changes nothing", "");
    }

    private Value.Section notAMapping(YamlNode tree, String what) {
        report.warning(
                tree.at(),
                FindingCode.NOT_A_MAPPING,
                "the document is " + what + ", not keys with values, so it changes nothing",
                Typo.remedyFor(tree, Schema.DOCUMENT).orElse("write one key per line, with a space after the colon"));
        return new Value.Section(tree.at(), Map.of());
    }

    private Value.Section section(YamlNode.Mapping mapping, KeyType.Section shape, String path) {
        Map<String, Value> values = new LinkedHashMap<>();
        Map<String, YamlNode.Entry> seen = new LinkedHashMap<>();
        for (YamlNode.Entry entry : mapping.entries()) {
            String name = entry.key().replace('-', '_');
            SchemaKey key = shape.keys().get(name);
            if (key == null) {
                unknown(entry, shape, path);
                security.unknown(entry, path);
                if (ForeignKeys.restrictsSudo(entry, path)) {
                    values.put(ForeignKeys.RESTRICTS_SUDO, new Value.Flag(entry.at(), true));
                }
                continue;
            }
            YamlNode.Entry first = entry.merged() ? null : seen.putIfAbsent(name, entry);
            if (first != null) {
                security.replaced(first, entry, path, report);
                report.warning(
                        entry.at(),
                        FindingCode.DUPLICATE_KEY,
                        "%s is set again, first in line %d"
                                .formatted(shown(path, entry.key()), first.at().line()),
                        isJoined(key) ? "both are used: join them" : "this one is used: remove the other");
            }
            if (key.deprecation() != null) {
                report.warning(
                        entry.at(),
                        FindingCode.DEPRECATED_KEY,
                        "%s is deprecated: %s"
                                .formatted(
                                        shown(path, entry.key()),
                                        key.deprecation().why()),
                        "",
                        "deprecated key \"%s\" (%s)"
                                .formatted(name, key.deprecation().original()));
            }
            value(entry.value(), key.shape(), shown(path, entry.key()), entry.at())
                    .ifPresent(value -> {
                        security.used(entry);
                        values.merge(name, value, Value::joined);
                    });
        }
        if (IgnoredFileKeys.isFileEntry(path) && IgnoredFileKeys.mustKeepContent(mapping, values.keySet())) {
            values.put(IgnoredFileKeys.APPEND, new Value.Flag(mapping.at(), true));
        }
        return new Value.Section(mapping.at(), values);
    }

    private static boolean isJoined(SchemaKey key) {
        return key.shape() instanceof KeyType.ListOf || key.shape() instanceof KeyType.Section;
    }

    private void unknown(YamlNode.Entry entry, KeyType.Section shape, String path) {
        String name = entry.key().replace('-', '_');
        Optional<String> home = forIgnition ? Optional.empty() : Schema.sectionOf(name);
        String remedy = home.isPresent()
                ? ""
                : Typo.inKey(entry.key())
                        .map(Typo::text)
                        .or(() -> ForeignKeys.remedy(entry, path))
                        .or(() -> guess(shape, entry.key()).map(near -> "did you mean " + near + "?"))
                        .orElse("it is ignored");
        report.warning(
                entry.at(),
                FindingCode.UNKNOWN_KEY,
                "unknown key %s%s".formatted(Quoted.of(entry.key()), path.isEmpty() ? "" : " in " + path),
                remedy,
                "unrecognized key \"%s\"".formatted(Quoted.withoutPassword(entry.original())));
        home.ifPresent(place -> report.info(
                entry.at(),
                FindingCode.MISPLACED_KEY,
                "%s belongs %s".formatted(entry.key(), place),
                "move it there",
                name.equals("write_files") && path.equals("coreos")
                        ? "write_files doesn't belong under coreos"
                        : null));
    }

    private Optional<String> guess(KeyType.Section shape, String written) {
        return ++guesses > MAX_GUESSES
                ? Optional.empty()
                : Suggestion.among(shape.keys().keySet(), written);
    }

    /// @param at the position for a value of the wrong type: its key, or the list item itself
    private Optional<Value> value(YamlNode tree, KeyType shape, String path, Position at) {
        if (tree instanceof YamlNode.Scalar scalar && !TemplatePlaceholders.check(scalar, path, report)) {
            return Optional.empty();
        }
        Optional<Value> fits =
                switch (shape) {
                    case KeyType.Text text -> text(tree, text, path);
                    case KeyType.Flag flag ->
                        plain(tree).flatMap(YamlScalars::flag).map(value -> new Value.Flag(tree.at(), value));
                    case KeyType.Whole whole -> whole(tree, path);
                    case KeyType.Fraction fraction -> fraction(tree);
                    case KeyType.ListOf list ->
                        tree instanceof YamlNode.Sequence items
                                ? Optional.of(items(items, list, path))
                                : Optional.empty();
                    case KeyType.Section section ->
                        tree instanceof YamlNode.Mapping mapping
                                ? Optional.of(section(mapping, section, path))
                                : Optional.empty();
                };
        if (path.replace('-', '_').equals("coreos." + PrivateNetworkChoice.KEY)
                && !(fits.orElse(null) instanceof Value.Text text
                        && !text.value().isEmpty())) {
            // if it were ignored, the member would register an address that the user has ruled out
            report.error(
                    at,
                    FindingCode.INVALID_VALUE,
                    "%s is %s".formatted(path, words(tree)),
                    "write a subnet or an interface, or several with commas");
        } else if (fits.isEmpty()) {
            security.wrongType(tree, path, at);
            report.warning(
                    at,
                    FindingCode.WRONG_TYPE,
                    "%s is %s, not %s".formatted(path, words(tree), shape.words()),
                    Typo.remedyFor(tree, shape).orElse("it is ignored"),
                    "incorrect type for \"%s\" (want %s)".formatted(last(path), shape.originalWords()));
        }
        return fits;
    }

    private Value.Items items(YamlNode.Sequence items, KeyType.ListOf list, String path) {
        List<Value> values = new ArrayList<>();
        for (int i = 0; i < items.items().size(); i++) {
            YamlNode item = items.items().get(i);
            value(item, list.item(), path + "[" + i + "]", item.at()).ifPresent(values::add);
        }
        return new Value.Items(items.at(), values);
    }

    private Optional<Value> text(YamlNode tree, KeyType.Text shape, String path) {
        if (!(tree instanceof YamlNode.Scalar scalar)) {
            return Optional.empty();
        }
        return switch (scalar.style()) {
            case NULL, TEMPLATE -> Optional.empty();
            case BINARY -> binary(scalar, path);
            case PLAIN, TEXT -> {
                if (shape.allowed() != null) {
                    new AllowedValueCheck(scalar, shape.allowed(), path).report(report);
                }
                yield Optional.of(new Value.Text(scalar.at(), scalar.value(), false, scalar.source()));
            }
        };
    }

    private Optional<Value> binary(YamlNode.Scalar scalar, String path) {
        Optional<byte[]> bytes = ContentEncoding.base64(scalar.value());
        if (bytes.isEmpty()) {
            report.error(
                    scalar.at(),
                    FindingCode.UNDECODABLE,
                    "%s is marked !!binary and is not base64".formatted(path),
                    "encode it again, including the = at its end");
        }
        String text = new String(bytes.orElse(new byte[0]), StandardCharsets.ISO_8859_1);
        return Optional.of(new Value.Text(scalar.at(), text, true, null));
    }

    private Optional<Value> whole(YamlNode tree, String path) {
        Optional<String> text = plain(tree);
        OptionalLong whole = text.map(YamlScalars::whole).orElse(OptionalLong.empty());
        if (whole.isPresent()) {
            return Optional.of(new Value.Whole(tree.at(), whole.getAsLong()));
        }
        OptionalDouble fraction = text.map(YamlScalars::fraction).orElse(OptionalDouble.empty());
        if (fraction.isEmpty() || Math.abs(fraction.getAsDouble()) > Long.MAX_VALUE / 2.0) {
            return Optional.empty();
        }
        long cut = (long) fraction.getAsDouble();
        report.warning(
                tree.at(),
                FindingCode.WRONG_TYPE,
                "%s for %s is not a whole number".formatted(Quoted.of(text.orElse("")), path),
                "%d is used".formatted(cut));
        return Optional.of(new Value.Whole(tree.at(), cut));
    }

    private static Optional<Value> fraction(YamlNode tree) {
        OptionalDouble fraction = plain(tree).map(YamlScalars::fraction).orElse(OptionalDouble.empty());
        return fraction.isPresent()
                ? Optional.of(new Value.Fraction(tree.at(), fraction.getAsDouble()))
                : Optional.empty();
    }

    private static Optional<String> plain(YamlNode tree) {
        return tree instanceof YamlNode.Scalar scalar && scalar.style() == Style.PLAIN
                ? Optional.of(scalar.value())
                : Optional.empty();
    }

    private static String words(YamlNode tree) {
        return switch (tree) {
            case YamlNode.Sequence list -> "a list";
            case YamlNode.Mapping mapping -> "a section";
            case YamlNode.Scalar scalar ->
                switch (scalar.style()) {
                    case NULL -> "empty";
                    case PLAIN, TEXT, BINARY, TEMPLATE -> Quoted.of(scalar.value());
                };
        };
    }

    /// The last key of a path, as coreos-cloudinit names it: `units[0]` for `coreos.units[0]`, with underscores
    /// only.
    private static String last(String path) {
        return path.substring(path.lastIndexOf('.') + 1).replace('-', '_');
    }

    private static String shown(String path, String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
