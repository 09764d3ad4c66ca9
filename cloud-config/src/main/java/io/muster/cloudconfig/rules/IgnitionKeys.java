package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The top-level keys of documents for Ignition, such as a Container Linux Config. Some keys of both formats
/// have the same name and another meaning.
public final class IgnitionKeys {
    private static final List<String> KEYS = List.of("ignition", "passwd", "storage", "systemd", "networkd", "variant");

    private IgnitionKeys() {}

    /// A key that only a document for Ignition has: Butane's `variant`, or else the first.
    public static Optional<YamlNode.Entry> find(YamlNode document) {
        return document instanceof YamlNode.Mapping mapping
                ? mapping.entries().stream()
                        .filter(entry -> KEYS.contains(entry.key()))
                        .filter(entry -> entry.value() instanceof YamlNode.Mapping
                                || entry.key().equals("variant"))
                        .min(Comparator.comparing(entry -> !entry.key().equals("variant")))
                : Optional.empty();
    }

    /// The finding for such a document.
    public static String sentence(YamlNode.Entry key) {
        return "%s makes this a %s, which is for Ignition"
                .formatted(key.key(), key.key().equals("variant") ? "Butane config" : "Container Linux Config");
    }

    public static final String REMEDY =
            "write its accounts below users, its units below coreos.units, its files below" + " write_files";
}
