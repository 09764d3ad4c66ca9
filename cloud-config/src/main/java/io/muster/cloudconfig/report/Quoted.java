package io.muster.cloudconfig.report;

import io.muster.common.etcd.ClusterSecret;
import java.util.regex.Pattern;
/// Values of a document in the form that messages show.

public final class Quoted {
    private static final int LONGEST = 60;
    private static final int SHORTEST_SECRET_PART = 16;

    private static final Pattern PASSWORD =
            Pattern.compile("(?is)((?:(?:join|discovery)[-_]user|password)(?:[:=]|\\s)\\s*+)\\S.*");
    private static final Pattern LOGIN = Pattern.compile("://[^/@\\s:]*+:[^/@\\s]*+@");

    // Up to the end, because a typing mistake can split a secret.
    private static final Pattern SECRET = Pattern.compile("(?s)((?i:cluster[-_]?secret)[:=]\\s*+)\\S.*|MUSTER1.{40,}");

    private static final Pattern SECRET_PART = Pattern.compile("(?<![A-Za-z0-9+/])[A-Z2-7]{20,60}+(?![A-Za-z0-9+/])");

    private Quoted() {}

    /// Whether messages must not show the value of this key.
    public static boolean isPassword(String key) {
        return key.replace('-', '_').matches("(?s).*(password|cluster_secret|(join|discovery)_user)");
    }

    /// The value in quotes. A long value is truncated.
    public static String of(String text) {
        String value = withoutPassword(text);
        String shown = value.length() > LONGEST ? value.substring(0, LONGEST) + "…" : value;
        return '"' + oneLine(shown) + '"';
    }

    /// The text without a cluster secret, and without the password of a URL or of a mistyped option.
    public static String withoutPassword(String text) {

        return LOGIN.matcher(PASSWORD.matcher(withoutSecret(text)).replaceFirst("$1***"))
                .replaceAll("://***@");
    }

    /// The text without a cluster secret, even a mistyped one.
    public static String withoutSecret(String text) {
        return withoutSecretParts(SECRET.matcher(text).replaceFirst("$1***"));
    }

    /// Replaces only the words that may be part of a cluster secret.
    static String withoutSecretParts(String text) {
        return hasLongWord(text)
                ? SECRET_PART.matcher(ClusterSecret.redact(text)).replaceAll("***")
                : text;
    }

    // The patterns are slow, and a large document can have 100,000 findings.
    private static boolean hasLongWord(String text) {
        int run = 0;
        for (int i = 0; i < text.length() && run < SHORTEST_SECRET_PART; i++) {
            run = Character.isLetterOrDigit(text.charAt(i)) ? run + 1 : 0;
        }
        return run == SHORTEST_SECRET_PART;
    }

    /// The text with escaped control characters, so that a message stays on one line.
    public static String oneLine(String text) {
        StringBuilder line = new StringBuilder(text.length());
        text.chars().forEach(c -> {
            switch (c) {
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                default -> {
                    if (Character.isISOControl(c) || c == 0xFEFF) {
                        line.append("\\u%04x".formatted(c));
                    } else {
                        line.append((char) c);
                    }
                }
            }
        });
        return line.toString();
    }
}
