package io.muster.cloudconfig.schema;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Quoted;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The explanation of a key or of the code of a finding.
public final class Explanation {
    /// The width of the column of names: nearly every name and some space.
    private static final int COLUMN = 34;

    private Explanation() {}

    /// The result of a lookup.
    public sealed interface Answer {
        /// An explanation.
        ///
        /// @param text some lines, each with its line break
        record Known(String text) implements Answer {}

        /// An unknown word.
        ///
        /// @param reason names the word and a similar one, if there is any
        record Unknown(String reason) implements Answer {}
    }

    /// The keys at the top level.
    public static String overview() {
        return keys(Schema.DOCUMENT);
    }

    /// Explains a key or a code.
    ///
    /// @param asked a code, or a path such as `coreos.etcd2.discovery` or `write_files[0].path`; hyphens mean
    ///     underscores
    public static Answer of(String asked) {
        Optional<FindingCode> code = FindingCode.of(asked.replaceAll("^\\[|]$", ""));
        if (code.isPresent()) {
            return new Answer.Known("%s: a kind of finding\n  %s\n"
                    .formatted(code.get(), code.get().meaning()));
        }
        List<String> names = Arrays.stream(asked.replaceAll("\\[[0-9]*]", "").split("\\.", -1))
                .map(name -> name.replace('-', '_'))
                .toList();
        KeyType.Section section = Schema.DOCUMENT;
        String path = "";
        for (int i = 0; i < names.size(); i++) {
            SchemaKey key = section.keys().get(names.get(i));
            if (key == null) {
                return unknown(path, section, names.get(i));
            }
            path = path.isEmpty() ? key.name() : path + "." + key.name();
            if (i == names.size() - 1) {
                return new Answer.Known(key(path, key, names));
            }
            KeyType inner = key.shape() instanceof KeyType.ListOf list ? list.item() : key.shape();
            if (!(inner instanceof KeyType.Section next)) {
                return new Answer.Unknown(
                        "%s is %s and has no keys".formatted(path, key.shape().words()));
            }
            section = next;
        }
        throw new IllegalStateException("a path has at least one name");
    }

    private static Answer unknown(String path, KeyType.Section section, String name) {
        String where = path.isEmpty() ? "" : " in " + path;
        String remedy = Suggestion.among(section.keys().keySet(), name)
                .map(near -> "did you mean %s?".formatted(near))
                .or(() -> Schema.sectionOf(name).map(home -> "it belongs " + home))
                .orElseGet(
                        () -> "the keys are " + String.join(", ", section.keys().keySet()));
        return new Answer.Unknown("there is no key %s%s; %s".formatted(Quoted.of(name), where, remedy));
    }

    private static String key(String path, SchemaKey key, List<String> names) {
        List<String> lines = new ArrayList<>();
        lines.add(path + ": " + key.shape().words());
        lines.add("  " + key.meaning());
        if (key.shape() instanceof KeyType.Text text && text.allowed() != null) {
            lines.add("  write " + text.allowed().words());
        }
        OptionSection section = section(names);
        if (key.name().equals(SecretOption.KEY)) {
            lines.add("  is saved in " + SecretOption.FILE);
        } else if (section != null && names.size() == 3) {
            lines.add("  becomes %s in %s"
                    .formatted(
                            section.variable(key.name()),
                            section.isPassword(key.name()) ? section.passwordFile() : section.file()));
        }
        if (key.deprecation() != null) {
            lines.add("  deprecated: " + key.deprecation().why());
        }
        KeyType inner = key.shape() instanceof KeyType.ListOf list ? list.item() : key.shape();
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining())
                + (inner instanceof KeyType.Section keys ? keys(keys) : "");
    }

    private static @Nullable OptionSection section(List<String> names) {
        return Arrays.stream(OptionSection.values())
                .filter(section -> names.size() > 1
                        && names.get(0).equals("coreos")
                        && names.get(1).equals(section.key()))
                .findFirst()
                .orElse(null);
    }

    private static String keys(KeyType.Section section) {
        return section.keys().entrySet().stream()
                .map(Map.Entry::getValue)
                .map(key -> "  %s%s%s\n"
                        .formatted(
                                key.name(),
                                " ".repeat(Math.max(1, COLUMN - key.name().length())),
                                key.meaning()))
                .collect(Collectors.joining());
    }
}
