package io.muster.agent.datasource;

import io.muster.cloudconfig.CloudConfig;
import io.muster.cloudconfig.CloudConfigParser;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.EmbeddedFile;
import io.muster.cloudconfig.report.FindingCode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The document that cloud-init has rendered and merged from all parts of the user-data.
record RenderedConfig(String text) {
    private static final Pattern SWITCH = Pattern.compile("(?m)^( {2,8}(?:reboot[-_]strategy|proxy)): (true|false)$");
    private static final Pattern TIME = Pattern.compile("(?m)^( {2,8}window[-_]start): (\\d{1,4})$");

    private static final Pattern CONFIG_TYPE = Pattern.compile("(?im)^Content-Type: text/(cloud-config|jinja2)");
    private static final Pattern MERGE_RULE = Pattern.compile("(?i)merge[-_](how|type):");
    private static final Pattern FILE_NAME = Pattern.compile("filename=\"([^\"\\n]+)\"");

    /// Undoes what cloud-init's YAML library does to unquoted values: `off` becomes a boolean, and `14:00` minutes.
    static RenderedConfig of(String stored) {
        String text =
                SWITCH.matcher(stored).replaceAll(match -> match.group(2).equals("true") ? "$1: 'on'" : "$1: 'off'");
        return new RenderedConfig(TIME.matcher(text).replaceAll(match -> {
            int minutes = Integer.parseInt(match.group(2));
            return String.format(Locale.ROOT, "$1: '%02d:%02d'", minutes / 60, minutes % 60);
        }));
    }

    /// Whether the user-data has parts or syntax that only cloud-init may be able to read.
    static boolean isNeededFor(UserData raw) {
        return raw.parts().stream().anyMatch(UserData.Unrecognised.class::isInstance)
                || parse(raw).report().findings().stream().anyMatch(finding -> finding.code() == FindingCode.SYNTAX);
    }

    /// Fails when cloud-init skipped a part with a `coreos` section or missed a variable in it. It only logs both.
    ///
    /// @param expanded cloud-init's message with includes resolved; comments in this document list the merged parts
    void requireComplete(UserData raw, String expanded) throws FetchFailed {
        List<String> parts = Stream.of(expanded.split("\n--====="))
                .filter(part -> CONFIG_TYPE.matcher(part).find()
                        && !part.contains("\n#!")
                        && (part.contains("\ncoreos:") || EmbeddedFile.isMentionedIn(part)))
                .toList();
        long plain = raw.parts().stream()
                .filter(part ->
                        part instanceof UserData.Document document && !document.embedded() && mayHaveCoreos(part))
                .count();
        if (parts.size() > Math.max(1, plain) && !MERGE_RULE.matcher(expanded).find()) {
            throw new FetchFailed("cloud-init keeps only the last of %d coreos sections; put them in one part"
                    .formatted(parts.size()));
        }
        for (String part : parts) {
            Matcher name = FILE_NAME.matcher(part);
            if (name.find() && !text.contains("\n# " + name.group(1) + "\n")) {
                throw new FetchFailed("cloud-init did not render the coreos section in %s; see /var/log/cloud-init.log"
                        .formatted(name.group(1)));
            }
        }
        if (parts.size() > plain
                && parts.stream().anyMatch(EmbeddedFile::isMentionedIn)
                && !EmbeddedFile.isMentionedIn(text)) {
            throw new FetchFailed(
                    "cloud-init dropped %s when it rendered and merged the user-data; put all write_files in one part"
                            .formatted(EmbeddedFile.PATH));
        }
        if (parse(UserData.document(text)).config().toString().contains("CI_MISSING_JINJA_VAR")) {
            throw new FetchFailed("the coreos section uses an undefined Jinja variable; see /var/log/cloud-init.log");
        }
    }

    /// Whether to apply this document instead of the raw user-data. By default cloud-init keeps only the last
    /// `coreos` section, so either can lack settings.
    boolean replaces(UserData raw) throws FetchFailed {
        if (parse(raw).report().hasErrors()
                && raw.parts().stream().filter(RenderedConfig::mayHaveCoreos).count() > 1) {
            // cloud-init skips a broken part, and nothing shows what it held
            return false;
        }
        CloudConfigParser.Parsed parsed = parse(UserData.document(text));
        Set<String> rendered = settings(parsed.config());
        Set<String> plain = settings(parse(raw).config());
        if (parsed.report().hasErrors() || rendered.containsAll(plain)) {
            return true;
        }
        if (plain.containsAll(rendered)) {
            return false;
        }
        plain.removeAll(rendered);
        throw new FetchFailed("cloud-init dropped %s when it merged the user-data; put the coreos section in one part"
                .formatted(String.join(", ", plain)));
    }

    private static boolean mayHaveCoreos(UserData part) {
        return part instanceof UserData.Unrecognised
                || part.documents().stream().anyMatch(CloudInit::mentionsCoreos);
    }

    private static CloudConfigParser.Parsed parse(UserData data) {
        return CloudConfigParser.parse(data, Scope.COREOS, Addresses.NONE);
    }

    private static Set<String> settings(CloudConfig config) {
        Set<String> names = new TreeSet<>();
        config.options()
                .forEach((section, options) ->
                        options.values().keySet().forEach(key -> names.add(section.key() + "." + key)));
        for (CloudConfig.Unit unit : config.units()) {
            names.add(unit.name());
            unit.dropIns().forEach(dropIn -> names.add(unit.name() + ".d/" + dropIn.name()));
        }
        if (config.update() != null) {
            names.add("update");
        }
        return names;
    }
}
