package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.schema.Suggestion;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Finds entries of `write_files` that would destroy a file's content because one of their keys is ignored.
public final class IgnoredFileKeys {
    /// The flag that marks such an entry. It is also the name of cloud-init's key.
    public static final String APPEND = "append";

    private static final Set<String> OFF = Set.of("", "false", "no", "n", "off", "0", "null", "~");

    private IgnoredFileKeys() {}

    static boolean isFileEntry(String path) {
        return path.replace('-', '_').startsWith("write_files[");
    }

    /// Whether the entry asks to append, or has its content in an ignored key such as `source` or `contents`.
    static boolean mustKeepContent(YamlNode.Mapping written, Set<String> accepted) {
        return written.entries().stream().anyMatch(entry -> switch (entry.key()) {
            case APPEND -> asksToAppend(entry);
            case "content" -> !(entry.value() instanceof YamlNode.Scalar);
            case "source" -> true;
            default ->
                !accepted.contains(entry.key())
                        && (!accepted.contains("content")
                                || Suggestion.among(List.of(APPEND), entry.key())
                                        .isPresent());
        });
    }

    static boolean asksToAppend(YamlNode.Entry entry) {
        return entry.key().equals(APPEND)
                && !(entry.value() instanceof YamlNode.Scalar scalar
                        && OFF.contains(scalar.value().toLowerCase(Locale.ROOT)));
    }
}
