package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.KeyPositions;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.Suggestion;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rules for address placeholders such as `$private_ipv4`. They are replaced anywhere in the text.
public final class PlaceholderRules {
    private static final Pattern ADDRESS = Pattern.compile("\\$[A-Za-z_]*(?i:ip)[A-Za-z0-9_]*");

    /// A placeholder for an address, or a variable of a shell.
    private static final Pattern MEANT =
            Pattern.compile("(?<!\\\\)" + ADDRESS + "|(?<![\\\\$\\w])\\$[A-Za-z_][A-Za-z0-9_]++");
    private static final Pattern IN_BRACES = Pattern.compile("(?i)\\$\\{(?:\\w*_)?ip(?:v?[46]\\w*|_\\w*)?}");
    private static final Pattern EXACT = Pattern.compile("\\$" + Addresses.NAMES + ".*");

    /// A limit for one value. Each position has to be searched in the source.
    private static final int MAX_FINDINGS = 50;

    private PlaceholderRules() {}

    /// Reports placeholders that touch the text after them.
    public static void check(String text, KeyPositions positions, Report.Builder report) {
        Addresses.forEachPlaceholder(text, (placeholder, line, at) -> {
            int end = placeholder.end();
            if (end < line.length() && continues(line.charAt(end))) {
                report.warning(
                        at,
                        FindingCode.ADDRESS_PLACEHOLDER,
                        "%s%s is filled in, although %s follows it directly"
                                .formatted(placeholder.group(), positions.in(at), Quoted.of(word(line, end))),
                        "separate the two, or write \\%s to keep the placeholder".formatted(placeholder.group()));
            } else if (EXACT.matcher(line).region(end, line.length()).lookingAt()) {
                report.info(
                        at,
                        FindingCode.ADDRESS_PLACEHOLDER,
                        "another placeholder follows %s%s directly".formatted(placeholder.group(), positions.in(at)),
                        "coreos-cloudinit fills in only the first one, here both are filled in");
            }
        });
    }

    /// Reports placeholders in the keys that cloud-init applies.
    public static void checkOutsideCoreos(String text, KeyPositions positions, Report.Builder report) {
        Addresses.forEachPlaceholder(text, (placeholder, line, at) -> {
            if (!positions.in(at).startsWith(" in coreos")) {
                report.warning(
                        at,
                        FindingCode.ADDRESS_PLACEHOLDER,
                        "cloud-init does not fill in %s%s".formatted(placeholder.group(), positions.in(at)),
                        "use it under coreos, or use a Jinja template");
            }
        });
    }

    /// Reports unknown placeholders in the values of options, where no other program fills them in. Passwords
    /// are skipped, because they may hold any character.
    public static void check(Value.Section options, Report.Builder report) {
        options.values().forEach((key, value) -> {
            if (value instanceof Value.Text text && !Quoted.isPassword(key)) {
                Matcher meant = MEANT.matcher(text.value());
                int findings = 0;
                while (findings < MAX_FINDINGS && meant.find()) {
                    if (!EXACT.matcher(meant.group()).matches()) {
                        findings++;
                        warn(text.at(meant.start()), key, meant.group(), report);
                    }
                }
            }
        });
    }

    /// Whether a text is `${private_ipv4}` or similar, which other programs fill in.
    static boolean isMeant(String placeholder) {
        return IN_BRACES.matcher(placeholder).matches();
    }

    /// Reports a text that looks like a placeholder and is none.
    static void warn(Position at, String path, String meant, Report.Builder report) {
        report.warning(
                at,
                FindingCode.ADDRESS_PLACEHOLDER,
                "%s in %s is not a placeholder, so it stays unchanged".formatted(meant, path),
                remedy(meant));
    }

    private static String remedy(String meant) {
        if (!ADDRESS.matcher(meant).matches() && !isMeant(meant)) {
            return "write the value itself";
        }
        String name = meant.replaceAll("[${}]|COREOS_", "");
        return Suggestion.among(Addresses.PLACEHOLDERS, name)
                .map(near -> "did you mean $%s?".formatted(near))
                .orElse("the placeholders are $" + String.join(", $", Addresses.PLACEHOLDERS));
    }

    private static String word(String line, int from) {
        int end = from;
        while (end < line.length() && continues(line.charAt(end))) {
            end++;
        }
        return line.substring(from, end);
    }

    private static boolean continues(char c) {
        return Character.isLetterOrDigit(c) || c == '_';
    }
}
