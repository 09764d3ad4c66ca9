package io.muster.cloudconfig.document;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The entry of `write_files` whose content is the `coreos` section. cloud-init's schema accepts it, unlike a
/// top-level key of that name.
public record EmbeddedFile(YamlNode.Mapping entry) {
    /// Muster reads the content from the user-data, so cloud-init's copy need not outlive the boot.
    public static final String PATH = "/run/muster/coreos.yaml";

    private static final Pattern MENTION = Pattern.compile("path[\"']?:\\s*+[\"']?" + Pattern.quote(PATH));

    /// Whether a text may have such an entry, even if it is not valid YAML.
    public static boolean isMentionedIn(String text) {
        return MENTION.matcher(text).find();
    }

    /// The entries of a document that have [#PATH].
    public static List<EmbeddedFile> in(YamlNode document) {
        return candidates(document).stream()
                .filter(file -> file.text("path").equals(PATH))
                .toList();
    }

    /// All entries of `write_files`.
    public static List<EmbeddedFile> candidates(YamlNode document) {
        if (!(document instanceof YamlNode.Mapping top)) {
            return List.of();
        }
        return top.entries().stream()
                .filter(key -> key.key().replace('-', '_').equals("write_files"))
                .flatMap(key ->
                        (key.value() instanceof YamlNode.Sequence list ? list.items() : List.<YamlNode>of()).stream())
                .filter(YamlNode.Mapping.class::isInstance)
                .map(item -> new EmbeddedFile((YamlNode.Mapping) item))
                .toList();
    }

    /// The last value of a key.
    public Optional<YamlNode> value(String key) {
        return entry.entries().reversed().stream()
                .filter(found -> found.key().equals(key))
                .map(YamlNode.Entry::value)
                .findFirst();
    }

    /// The value of a key, unless it is null, a list or a section.
    public Optional<YamlNode.Scalar> scalar(String key) {
        return value(key)
                .filter(YamlNode.Scalar.class::isInstance)
                .map(YamlNode.Scalar.class::cast)
                .filter(scalar -> scalar.style() != YamlNode.Style.NULL);
    }

    /// The text of a key, or an empty text.
    public String text(String key) {
        return scalar(key).map(YamlNode.Scalar::value).orElse("");
    }
}
