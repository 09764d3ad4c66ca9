package io.muster.cloudconfig;

import io.muster.cloudconfig.document.Gzip;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.report.Finding;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.report.Severity;
import io.muster.cloudconfig.rules.IgnitionKeys;
import io.muster.cloudconfig.schema.Suggestion;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The first line of user-data, which names its format. For a wrong first line, this class finds the cause: a
/// hidden character, a typing mistake or another format.
final class FirstLine {
    /// coreos-cloudinit strips the white space of Go's `unicode.IsSpace`.
    private static final Pattern HEADER = Pattern.compile("#cloud-config[\\p{Z}\\t-\\r\\x85]*+");

    private static final Pattern MIME = Pattern.compile("(?i)(From .*+\\R)?(content-[a-z-]+|mime-version):");
    private static final Pattern WEB_PAGE = Pattern.compile("(?i)<(!doctype html|html|head)\\b.*");
    private static final Pattern WRITTEN_OUT = Pattern.compile("[\"']?#cloud-config\\\\[nr]");
    private static final Pattern KEY = Pattern.compile("[\\w-]+:(\\s.*)?|---");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{16,}+=*+");

    /// Headers that cloud-init reads and coreos-cloudinit does not.
    private static final List<String> OF_CLOUD_INIT = List.of(
            "#include",
            "#cloud-boothook",
            "#part-handler",
            "#upstart-job",
            "#cloud-config-archive",
            "#cloud-config-jsonp",
            "## template:");

    private final String text;
    private final String line;

    private FirstLine(String text) {
        this.text = text;
        this.line = of(text).strip();
    }

    /// The cause of a wrong first line, and its remedy.
    private record Cause(String sentence, String remedy) {}

    static boolean isHeader(String line) {
        return HEADER.matcher(line).matches();
    }

    static boolean isMime(String text) {
        return MIME.matcher(text).lookingAt();
    }

    static String of(String text) {
        int end = text.indexOf('\n');
        return end < 0 ? text : text.substring(0, end);
    }

    static Finding fault(byte[] data) {
        Cause cause = cause(data);
        return new Finding(
                Position.START,
                Severity.ERROR,
                FindingCode.HEADER,
                cause.sentence,
                cause.remedy,
                "must be \"#cloud-config\" or begin with \"#!\"");
    }

    private static Cause cause(byte[] data) {
        if (Gzip.isPacked(data)) {
            return new Cause("this data is compressed twice", "compress it once");
        }
        if (isWide(data)) {
            return new Cause("the file is saved as UTF-16", "save it as UTF-8");
        }
        String text = new String(data, StandardCharsets.UTF_8);
        if (text.startsWith("\uFEFF")) {
            return new Cause(
                    "there is an invisible byte-order mark before %s"
                            .formatted(Quoted.of(of(text.substring(1)).strip())),
                    "save the file as UTF-8 without BOM");
        }
        FirstLine first = new FirstLine(text);
        return first.otherFormat().orElseGet(first::misspelt);
    }

    /// Whether the data is UTF-16: it has a byte-order mark, or a NUL beside its first character.
    private static boolean isWide(byte[] data) {
        if (data.length < 2) {
            return false;
        }
        int first = data[0] & 0xFF;
        int second = data[1] & 0xFF;
        return (first == 0xFF && second == 0xFE)
                || (first == 0xFE && second == 0xFF)
                || (first == 0 && second == '#')
                || (first == '#' && second == 0);
    }

    private Optional<Cause> otherFormat() {
        String start = text.stripLeading();
        if (isMime(start)) {
            return Optional.of(new Cause("there is white space before the headers of this MIME message", "remove it"));
        }
        if (WEB_PAGE.matcher(of(start)).lookingAt()) {
            return Optional.of(new Cause("this is a web page", "download the file itself, not the page that shows it"));
        }
        if (start.startsWith("{\\rtf") || start.startsWith("PK\u0003\u0004")) {
            return Optional.of(
                    new Cause("this is a document of a word processor, or an archive", "save it as plain text"));
        }
        for (String header : OF_CLOUD_INIT) {
            if (line.startsWith(header)) {
                return Optional.of(new Cause(
                        "only cloud-init reads %s".formatted(header),
                        "write one document that begins with #cloud-config"));
            }
        }
        if (isBase64()) {
            return Optional.of(new Cause("this is still encoded as base64", "decode it first: base64 -d"));
        }
        return Optional.empty();
    }

    private boolean isBase64() {
        String start = text.substring(0, Math.min(text.length(), 120)).replaceAll("\\s", "");
        if (!BASE64.matcher(start).matches()) {
            return false;
        }
        byte[] data = Base64.getDecoder().decode(start.substring(0, 16));
        return data[0] == '#' || Gzip.isPacked(data) || (data[0] & 0xFF) == 0xEF;
    }

    private Cause misspelt() {
        if (text.isBlank() || text.chars().allMatch(c -> c == 0)) {
            return new Cause("the file has only white space", "begin it with the line #cloud-config");
        }
        if (line.startsWith("#cloud-config\r")) {
            return new Cause(
                    "the lines end in a carriage return only, as on old Macs", "save the file with Unix line ends");
        }
        if (WRITTEN_OUT.matcher(line).lookingAt()) {
            return new Cause("the line breaks are written as \\n", "replace them by real line breaks");
        }
        if (line.startsWith("#cloud-config")
                && line.contains(":")
                && text.strip().equals(line)) {
            return new Cause(
                    "the line breaks are lost: everything is in the first line", "copy the original file again");
        }
        if (isHeader(line)) {
            return new Cause("there is white space before #cloud-config", "begin the file with #cloud-config");
        }
        if (line.toLowerCase(Locale.ROOT).equals("#cloud-config")) {
            return new Cause("%s has capital letters".formatted(Quoted.of(line)), "write it in lower case");
        }
        if (line.startsWith("#cloud-config ")) {
            return new Cause("the first line has more than #cloud-config", "move the rest to a line of its own");
        }
        return below();
    }

    /// The finding for a header further down in the file, or for none at all.
    private Cause below() {
        int number = 1;
        for (String other : (Iterable<String>) text.lines()::iterator) {
            if (isHeader(other) || other.startsWith("#!/")) {
                return new Cause(
                        "%s is in line %d, and must be the first line".formatted(other.strip(), number),
                        line.isEmpty() ? "delete the empty lines above it" : "move it to the top");
            }
            number++;
        }
        Optional<YamlNode.Entry> ignitionKey =
                YamlReader.read(text, new Report.Builder()).flatMap(IgnitionKeys::find);
        if (ignitionKey.isPresent()) {
            return new Cause(IgnitionKeys.sentence(ignitionKey.get()), IgnitionKeys.REMEDY);
        }
        if (KEY.matcher(line).matches()) {
            return new Cause(
                    "the line #cloud-config is missing above %s".formatted(Quoted.of(line)),
                    "begin the file with it, if this is cloud-config");
        }
        return new Cause(
                "the first line %s is neither #cloud-config nor the beginning of a script".formatted(Quoted.of(line)),
                Suggestion.among(List.of("#cloud-config"), line)
                        .map(near -> "write exactly %s".formatted(near))
                        .orElse("begin the file with the line #cloud-config, nothing before it"));
    }
}
