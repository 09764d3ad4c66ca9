package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.TokenPlaceholder;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rules for the discovery URL.
final class DiscoveryRules {
    private static final Pattern URL =
            Pattern.compile("(?i)https?://[^/?#\\s]+(?<path>(/(?:[^%?#\\s]|%[0-9a-f]{2})*+)?)([?#]\\S*)?");
    private static final Pattern PUBLIC_SERVICE =
            Pattern.compile("(?i)(?:https?://)?discovery\\.etcd\\.io\\.?(?![\\w.-])");
    private static final Pattern IN_UNIT = Pattern.compile("(?i)[-_]discovery[= \"']++(?=" + PUBLIC_SERVICE + ")");

    private DiscoveryRules() {}

    static void check(Value.Section document, List<DeclaredMember> sections, Report.Builder report) {
        sections.forEach(member -> member.options().text("discovery").ifPresent(url -> check(url, report)));
        for (Value.Text text : MemberUnitTexts.of(document).own()) {
            IN_UNIT.matcher(text.value())
                    .results()
                    .filter(hit -> !isComment(text.value(), hit.start()))
                    .findFirst()
                    .ifPresent(hit -> publicService(text.at(hit.end()), report));
        }
    }

    private static boolean isComment(String text, int index) {
        return text.substring(text.lastIndexOf('\n', index) + 1, index)
                .stripLeading()
                .startsWith("#");
    }

    private static void check(Value.Text text, Report.Builder report) {
        String url = text.value().strip();
        boolean isPublic = PUBLIC_SERVICE.matcher(url).lookingAt();
        if (isPublic) {
            publicService(text.at(), report);
        }
        Matcher parts = URL.matcher(url);
        if (url.contains(TokenPlaceholder.TEXT)) {
            report.info(
                    text.at(),
                    FindingCode.TOKEN_PLACEHOLDER,
                    TokenPlaceholder.TEXT + " is the placeholder for a discovery token",
                    isPublic
                            ? "replace the URL with --discovery"
                            : "fill it in with --token, or write the token itself");
        } else if (!parts.matches()) {
            report.warning(
                    text.at(),
                    FindingCode.DISCOVERY_URL,
                    "discovery %s is not a URL".formatted(Quoted.of(url)),
                    "write http://HOST:PORT/TOKEN",
                    "discovery URL is not valid");
        } else if (!isPublic && parts.group("path").matches("/*new/*")) {
            report.warning(
                    text.at(),
                    FindingCode.DISCOVERY_TOKEN,
                    "discovery %s creates a new token for each machine".formatted(Quoted.of(url)),
                    "use the output of one call: curl '%s'".formatted(url));
        } else if (!isPublic && parts.group("path").matches("/*")) {
            report.warning(
                    text.at(),
                    FindingCode.DISCOVERY_TOKEN,
                    "discovery %s has no token".formatted(Quoted.of(url)),
                    "create one: curl %s/new?size=3".formatted(url.replaceAll("/+$", "")));
        }
    }

    private static void publicService(Position at, Report.Builder report) {
        report.warning(
                at,
                FindingCode.DISCOVERY_SERVICE,
                "the discovery URL is at discovery.etcd.io, which is no longer maintained",
                "run discovery-server, and use the output of: curl 'http://HOST:8087/new?size=3'");
    }
}
