package io.muster.common.admission;

/// The limits on nested input. Parsers recurse, and listings repeat every level's name.
public final class Nesting {

    /// The most levels of a key.
    public static final int KEY_LEVELS_MAX = 1_000;

    /// The most levels of a path: a key below a route's prefix.
    public static final int PATH_LEVELS_MAX = KEY_LEVELS_MAX + 24;

    /// The most levels of arrays and objects.
    public static final int JSON_LEVELS_MAX = 1_000;

    public static final String DEEP_PATH = "the path has more than " + PATH_LEVELS_MAX + " levels";
    public static final String DEEP_JSON = "the JSON has more than " + JSON_LEVELS_MAX + " levels";

    // A parsed value takes some 80 bytes. Budgets for bodies already allow for five times their size.
    private static final int BYTES_PER_VALUE = 16;

    /// The structure of a JSON text, which need not be valid.
    ///
    /// @param values an upper bound of the number of nested values
    public record Json(int levels, int values) {

        public boolean isTooDeep() {
            return levels > JSON_LEVELS_MAX;
        }

        /// What its parsed form counts against a budget for bodies, in addition to its text.
        public long parsedBytes() {
            return (long) values * BYTES_PER_VALUE;
        }
    }

    private Nesting() {}

    /// Whether a decoded path has too many levels. A short path is not scanned.
    public static boolean isTooDeep(String path) {
        return path.length() > PATH_LEVELS_MAX
                && path.chars().filter(c -> c == '/').count() > PATH_LEVELS_MAX;
    }

    /// Measures UTF-8 JSON without parsing it.
    public static Json ofJson(byte[] text) {
        int level = 0;
        int levels = 0;
        int values = 0;
        boolean quoted = false;
        boolean escaped = false;
        for (byte b : text) {
            if (quoted) {
                quoted = escaped || b != '"';
                escaped = !escaped && b == '\\';
            } else if (b == '"') {
                quoted = true;
            } else if (b == '[' || b == '{') {
                levels = Math.max(levels, ++level);
                values++;
            } else if (b == ']' || b == '}') {
                level = Math.max(0, level - 1);
            } else if (b == ',') {
                values++;
            }
        }
        return new Json(levels, values);
    }
}
