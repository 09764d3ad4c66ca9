package io.muster.etcdctl;

import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/// Writes a document as YAML. SnakeYAML's emitter turns control characters into base64 and does not fold long words,
/// which its parser reads in quadratic time.
final class YamlWriter {
    // YAML allows 1,024 characters for a key without the `?` indicator.
    private static final int WIDTH = 1_000;
    private static final Pattern PLAIN = Pattern.compile("(?!.*: )[\\p{L}\\p{N}/_][\\p{L}\\p{N}/_.,:@=+ -]*(?<![: ])");

    private final Resolver resolver = new Resolver();
    private final StringBuilder text = new StringBuilder();

    private YamlWriter() {}

    static String write(Map<?, ?> document) {
        var writer = new YamlWriter();
        writer.mapping(document, "");
        return document.isEmpty() ? "{}\n" : writer.text.toString();
    }

    private void mapping(Map<?, ?> mapping, String indent) {
        String inner = indent + "  ";
        for (Map.Entry<?, ?> entry : mapping.entrySet()) {
            String key = scalar(String.valueOf(entry.getKey()), inner);
            text.append(indent).append(key.length() < WIDTH ? key : "? " + key + "\n" + indent);
            switch (entry.getValue()) {
                case Map<?, ?> child -> {
                    text.append(child.isEmpty() ? ": {}\n" : ":\n");
                    mapping(child, inner);
                }
                case String value
                when fitsBlock(value) -> {
                    text.append(value.endsWith("\n") ? ": |\n" : ": |-\n");
                    value.lines()
                            .forEach(line -> text.append(inner).append(line).append('\n'));
                }
                case String value ->
                    text.append(": ").append(scalar(value, inner)).append('\n');
                default -> text.append(": ").append(entry.getValue()).append('\n');
            }
        }
    }

    // Several lines, such as a certificate or a configuration file, whose whitespace a literal block preserves.
    private static boolean fitsBlock(String value) {
        return value.indexOf('\n') > 0
                && value.charAt(0) != ' '
                && !value.endsWith("\n\n")
                && value.codePoints().allMatch(c -> c == '\n' || isPrintable(c))
                && value.lines().allMatch(line -> line.length() < WIDTH && !line.endsWith(" "));
    }

    private String scalar(String value, String indent) {
        if (value.length() < WIDTH
                && PLAIN.matcher(value).matches()
                && resolver.resolve(NodeId.scalar, value, true).equals(Tag.STR)) {
            return value;
        }
        StringBuilder quoted = new StringBuilder("\"");
        int lineStart = 0;
        for (int i = 0; i < value.length(); ) {
            int c = value.codePointAt(i);
            i += Character.charCount(c);
            boolean folded = quoted.length() - lineStart >= WIDTH;
            if (folded) {
                lineStart = quoted.append("\\\n").append(indent).length();
            }
            if (c == '"' || c == '\\' || (c == ' ' && folded)) {
                quoted.append('\\').append((char) c);
            } else if (isPrintable(c)) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append(c == '\n' ? "\\n" : "\\u" + HexFormat.of().toHexDigits((char) c));
            }
        }
        return quoted.append('"').toString();
    }

    // Excludes what YAML 1.1 treats as a line break or a byte order mark.
    private static boolean isPrintable(int c) {
        return (c >= 0x20 && c < 0x7F)
                || (c >= 0xA0 && c < 0xD800 && c != 0x2028 && c != 0x2029)
                || (c >= 0xE000 && c <= 0xFFFD && c != 0xFEFF)
                || c > 0xFFFF;
    }
}
