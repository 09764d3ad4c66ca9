package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.document.YamlNode.Style;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Placeholders that a template engine did not fill in. YAML and coreos-cloudinit take them as ordinary text.
public final class TemplatePlaceholders {
    /// A limit on the length of a placeholder, which keeps the search fast.
    private static final String INSIDE = "{1,200}+";

    private static final Pattern TEMPLATE = Pattern.compile("\\{\\{[^{}]" + INSIDE
            + "}}|\\{%[^{}]" + INSIDE
            + "}|<%[^<>]" + INSIDE
            + ">|\\$\\{[^{}]" + INSIDE
            + "}|%\\(\\w" + INSIDE
            + "\\)s|%%\\w" + INSIDE
            + "%%|__[A-Z][A-Z0-9]*+(?:_[A-Z0-9]++)*+__|<(?!token>)[A-Za-z][\\w -]" + INSIDE + ">");

    private TemplatePlaceholders() {}

    /// The first placeholder in a text.
    public static Optional<Matcher> find(String text) {
        Matcher matcher = TEMPLATE.matcher(text);
        return matcher.find() ? Optional.of(matcher) : Optional.empty();
    }

    /// Reports placeholders and typographic characters in a value. Both are allowed in the content of files and
    /// units.
    ///
    /// @return false when the value is a placeholder that YAML does not read as text
    static boolean check(YamlNode.Scalar scalar, String path, Report.Builder report) {
        if (scalar.style() == Style.TEMPLATE) {
            report.error(scalar.at(), FindingCode.UNFILLED_TEMPLATE, unfilled(path, scalar.value()), "fill it in");
            return false;
        }
        if (path.endsWith(".content")) {
            return true;
        }
        boolean secret = Quoted.isPassword(path);
        if (scalar.style() == Style.PLAIN) {
            Typo.inValue(scalar.value())
                    .ifPresent(slip -> report.warning(
                            scalar.at(),
                            FindingCode.TYPOGRAPHY,
                            "%s is %s, and %s"
                                    .formatted(
                                            path, secret ? "a password" : Quoted.of(scalar.value()), slip.sentence()),
                            slip.remedy()));
        }
        find(scalar.value()).ifPresent(found -> {
            Position at = scalar.source().at(scalar.value(), found.start());
            if (secret) {
                report.warning(at, FindingCode.UNFILLED_TEMPLATE, unfilled(path, "***"), "fill it in");
            } else if (PlaceholderRules.isMeant(found.group())) {
                PlaceholderRules.warn(at, path, found.group(), report);
            } else {
                report.warning(at, FindingCode.UNFILLED_TEMPLATE, unfilled(path, found.group()), "fill it in");
            }
        });
        return true;
    }

    private static String unfilled(String path, String placeholder) {
        return "%s has %s, a placeholder that no template engine filled in".formatted(path, placeholder);
    }
}
