package io.muster.cloudconfig.schema;

import io.muster.common.flags.Spelling;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// Suggestions for misspelt keys.
public final class Suggestion {
    /// The number of letters that an extra word counts for.
    private static final int WORD = 2;

    private Suggestion() {}

    /// The most similar key, with hyphens if the misspelt one has them. It is empty when no key is similar.
    public static Optional<String> among(Collection<String> keys, String written) {
        if (written.length() > 40) {
            return Optional.empty();
        }
        String name = plain(written);
        int most = Math.max(1, name.length() / 4);
        return keys.stream()
                .filter(key -> hasWordTooMany(written, key)
                        || (Math.abs(plain(key).length() - name.length()) <= most
                                && Spelling.distance(plain(key), name) <= most))
                .min(Comparator.<String>comparingInt(
                                key -> hasWordTooMany(written, key) ? WORD : Spelling.distance(plain(key), name))
                        .thenComparingInt(String::length))
                .map(key -> written.contains("-") ? key.replace('_', '-') : key);
    }

    /// Whether a key has an extra word, such as `discovery_url` for `discovery`.
    private static boolean hasWordTooMany(String written, String key) {
        String name = written.replace('-', '_');
        return name.startsWith(key + "_") && name.length() <= 2 * key.length();
    }

    private static String plain(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[-_ .]", "");
    }
}
