package io.muster.cloudconfig.document;

import io.muster.cloudconfig.report.Position;
import io.muster.common.bytes.GoNumbers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/// A node of a YAML document, without a type but with its position.
public sealed interface YamlNode {
    Position at();

    /// The style of a scalar, which limits the types that it can have.
    enum Style {
        /// Without quotes: a number or boolean where the key expects one, else text as written.
        PLAIN,
        /// In quotes or in a block: always text.
        TEXT,
        /// An empty value, `~` or `null`.
        NULL,
        /// `!!binary`, which holds base64.
        BINARY,
        /// `{{ name }}` without quotes, which YAML reads as a mapping with a mapping as its key.
        TEMPLATE
    }

    record Scalar(Position at, String value, Style style, SourceText source) implements YamlNode {}

    record Sequence(Position at, List<YamlNode> items) implements YamlNode {}

    record Mapping(Position at, List<Entry> entries) implements YamlNode {}

    /// A key and its value.
    ///
    /// @param at the position of the key
    /// @param style of the key
    /// @param merged whether `<<` merged the entry, which may then repeat a key
    record Entry(Position at, String key, Style style, YamlNode value, boolean merged) {
        /// The same entry, merged into another mapping.
        public Entry asMerged() {
            return new Entry(at, key, style, value, true);
        }

        /// The key as coreos-cloudinit names it, with underscores only. For a key that is not text, Go prints
        /// its type and value.
        public String original() {
            String name =
                    switch (style) {
                        case NULL -> "%!s(<nil>)";
                        case PLAIN -> number().map("%%!s(%s)"::formatted).orElse(key);
                        case TEXT, BINARY, TEMPLATE -> key;
                    };
            return name.replace('-', '_');
        }

        private Optional<String> number() {
            Optional<String> flag = YamlScalars.flag(key).map(value -> "bool=" + value);
            if (flag.isPresent()) {
                return flag;
            }
            OptionalLong whole = YamlScalars.whole(key);
            if (whole.isPresent()) {
                return Optional.of("int=" + whole.getAsLong());
            }
            OptionalDouble fraction = YamlScalars.fraction(key);
            return fraction.isPresent()
                    ? Optional.of("float64=" + GoNumbers.print(fraction.getAsDouble()))
                    : Optional.empty();
        }
    }
}
