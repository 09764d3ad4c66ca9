package io.muster.discovery.registry;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// The ID that a client chooses for a token. Whoever guesses it can join the cluster's bootstrap.
///
/// Only patterns can be detected, not a hash of a name. Fewer than one in 100 million random IDs has one. A UUID's
/// version says nothing, because Terraform's `random_uuid` has random digits in its place.
public final class ChosenId {
    private static final Pattern FORM =
            Pattern.compile("\\p{XDigit}{32}|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern WORDS = Pattern.compile("[\\w .-]+");
    private static final int DISTINCT_MIN = 7;
    private static final int EQUAL_STEPS_MAX = 14;
    private static final int SHOWN_MAX = 80;

    // The MD5 of an unset variable, without and with a newline, and the usual examples of a token and a UUID.
    private static final Set<String> WELL_KNOWN = Set.of(
            "d41d8cd98f00b204e9800998ecf8427e",
            "68b329da9893e34099c7d8ad5cb9c940",
            "5629387eafd858e0d9872475508d7763",
            "123e4567e89b12d3a456426614174000",
            "550e8400e29b41d4a716446655440000");

    private ChosenId() {}

    /// The token with this ID: its digits, in lower case.
    ///
    /// @throws IllegalArgumentException with a line for the client
    public static Token parse(String text) {
        if (!FORM.matcher(text).matches()) {
            throw rejection(text, "it is neither 32 hexadecimal digits nor a UUID");
        }
        String digits = text.replace("-", "").toLowerCase(Locale.ROOT);
        if (WELL_KNOWN.contains(digits)
                || digits.chars().distinct().count() < DISTINCT_MIN
                || isText(digits)
                || isSequence(digits)) {
            throw rejection(text, "it can be guessed");
        }
        return new Token(digits);
    }

    private static boolean isText(String digits) {
        return WORDS.matcher(new String(HexFormat.of().parseHex(digits), StandardCharsets.ISO_8859_1))
                .matches();
    }

    // Padding, repetition and counting all make many digits differ equally from the one at some distance.
    private static boolean isSequence(String digits) {
        for (int distance = 1; distance <= digits.length() / 2; distance++) {
            int[] steps = new int[16];
            for (int i = distance; i < digits.length(); i++) {
                int step =
                        HexFormat.fromHexDigit(digits.charAt(i)) - HexFormat.fromHexDigit(digits.charAt(i - distance));
                if (++steps[Math.floorMod(step, steps.length)] > EQUAL_STEPS_MAX) {
                    return true;
                }
            }
        }
        return false;
    }

    private static IllegalArgumentException rejection(String text, String reason) {
        String shown = text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
        return new IllegalArgumentException("the ID '" + shown + "' is rejected: " + reason
                + "; use 16 random bytes, as from 'openssl rand -hex 16', or a random UUID");
    }
}
