package io.muster.cloudconfig.unit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The text of a unit file or drop-in. Comments and continued lines are read like systemd reads them.
public final class UnitText {
    /// The line that YAML produces when a text begins with `>` instead of `|`.
    private static final Pattern JOINED = Pattern.compile("(?m)^\\[[A-Za-z0-9]++][ \\t]++\\S");

    private UnitText() {}

    /// Whether systemd-networkd reads a unit with this name.
    public static boolean isNetwork(String name) {
        return name.endsWith(".network") || name.endsWith(".netdev") || name.endsWith(".link");
    }

    /// The first section header with a setting in the same line. systemd does not read such a section.
    public static OptionalInt joined(String text) {
        Matcher joined = JOINED.matcher(text);
        return joined.find() ? OptionalInt.of(joined.start()) : OptionalInt.empty();
    }

    /// A setting: one `NAME=VALUE`.
    ///
    /// @param spans the places of the value, one for each line
    private record Setting(String section, String name, List<Span> spans) {}

    private record Span(int from, int to) {}

    /// A word of a setting.
    ///
    /// @param index of its first character in the text
    public record Word(String setting, String word, int index) {}

    /// The words of these settings, in order. An empty setting clears the words before it, as in systemd.
    public static List<Word> words(String text, Set<String> names) {
        Map<String, List<Word>> words = new LinkedHashMap<>();
        for (Setting setting : settings(text)) {
            if (names.contains(setting.name())) {
                List<Word> known = words.computeIfAbsent(setting.name(), name -> new ArrayList<>());
                int before = known.size();
                setting.spans().forEach(span -> split(text, span, setting.name(), known));
                if (known.size() == before) {
                    known.clear();
                }
            }
        }
        return words.values().stream().flatMap(List::stream).toList();
    }

    /// All values of one setting in one section. Continued lines are joined.
    public static List<String> values(String text, String section, String name) {
        return settings(text).stream()
                .filter(setting ->
                        setting.section().equals(section) && setting.name().equals(name))
                .map(setting -> setting.spans().stream()
                        .map(span -> text.substring(span.from(), span.to()))
                        .collect(Collectors.joining(" "))
                        .strip())
                .toList();
    }

    private static List<Setting> settings(String text) {
        List<Setting> settings = new ArrayList<>();
        String section = "";
        boolean continued = false;
        int start = 0;
        while (start < text.length()) {
            int newline = text.indexOf('\n', start);
            int end = newline < 0 ? text.length() : newline;
            int first = skipBlanks(text, start, end);
            boolean comment = first < end && "#;".indexOf(text.charAt(first)) >= 0;
            if (!comment) {
                int from = first;
                if (!continued) {
                    int equals = text.indexOf('=', first);
                    boolean assigns = equals >= 0 && equals < end;
                    String line = text.substring(first, end).strip();
                    section =
                            line.startsWith("[") && line.endsWith("]") ? line.substring(1, line.length() - 1) : section;
                    from = assigns ? equals + 1 : end;
                    settings.add(new Setting(
                            section, assigns ? text.substring(first, equals).strip() : "", new ArrayList<>()));
                }
                int last = lastVisible(text, from, end);
                continued = last >= from && text.charAt(last) == '\\';
                settings.getLast().spans().add(new Span(from, continued ? last : end));
            }
            start = end + 1;
        }
        return settings;
    }

    private static void split(String text, Span span, String setting, List<Word> words) {
        int at = skipBlanks(text, span.from(), span.to());
        while (at < span.to()) {
            int stop = at;
            while (stop < span.to() && !Character.isWhitespace(text.charAt(stop))) {
                stop++;
            }
            words.add(new Word(setting, text.substring(at, stop), at));
            at = skipBlanks(text, stop, span.to());
        }
    }

    private static int skipBlanks(String text, int from, int end) {
        int at = from;
        while (at < end && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static int lastVisible(String text, int from, int end) {
        int last = end - 1;
        while (last >= from && Character.isWhitespace(text.charAt(last))) {
            last--;
        }
        return last;
    }
}
