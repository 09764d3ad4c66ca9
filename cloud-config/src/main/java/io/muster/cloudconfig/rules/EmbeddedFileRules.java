package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.EmbeddedFile;
import io.muster.cloudconfig.document.YamlNode;
import io.muster.cloudconfig.document.YamlScalars;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Rules for the `coreos` section as an [EmbeddedFile]. One instance sees all documents of the user-data.
public final class EmbeddedFileRules {
    private static final Pattern SECTION = Pattern.compile("(?m)^coreos:");
    private static final int GROUP_AND_OTHERS = 077;

    private final Report.Builder report;
    private final List<Position> topLevel = new ArrayList<>();
    private final List<Position> embedded = new ArrayList<>();
    private final List<EmbeddedFile> elsewhere = new ArrayList<>();

    public EmbeddedFileRules(Report.Builder report) {
        this.report = report;
    }

    /// Checks a document of the user-data.
    ///
    /// @param wasRead whether the content of its entry has become a document
    public void outer(YamlNode document, boolean wasRead) {
        if (document instanceof YamlNode.Mapping top) {
            top.entries().stream().filter(key -> key.key().equals("coreos")).forEach(key -> topLevel.add(key.at()));
        }
        EmbeddedFile.candidates(document).stream()
                .filter(file -> SECTION.matcher(file.text("content")).find())
                .filter(file -> !file.text("path").startsWith("/var/lib/coreos-"))
                .forEach(elsewhere::add);
        List<EmbeddedFile> files = EmbeddedFile.in(document);
        for (EmbeddedFile file : files) {
            Position at = file.entry().at();
            embedded.add(at);
            if (files.size() > 1) {
                error(at, "is written more than once", "join the entries");
            } else if (file.value("source").isPresent()) {
                error(at, "has a source, which Muster does not fetch", "put the coreos section in content");
            } else if (!wasRead) {
                error(
                        at,
                        "has no content, or it does not fit its encoding",
                        "write content: | and indent the coreos section below it");
            }
            if (!isPrivate(file)) {
                report.error(
                        at,
                        FindingCode.EXPOSED_SECRET,
                        "other users could read the secret and passwords in " + EmbeddedFile.PATH,
                        "set permissions to \"0600\", with the quotes, and omit owner");
            }
        }
    }

    /// Checks the content of an entry. cloud-init does not look into it, so no program would apply other keys.
    ///
    /// @param document empty when it has only comments, or is not YAML
    public void inner(Optional<YamlNode> document) {
        if (!(document.orElse(null) instanceof YamlNode.Mapping top)
                || top.entries().isEmpty()) {
            if (!report.hasErrors()) {
                error(embedded.getLast(), "has no coreos section", "begin its content with coreos:");
            }
            return;
        }
        top.entries().stream()
                .filter(key -> !key.key().equals("coreos"))
                .forEach(key -> error(
                        key.at(),
                        "has the key %s, but may only have coreos".formatted(Quoted.of(key.key())),
                        "indent it below coreos, or move it to the top level of the user-data"));
    }

    /// Checks the documents against each other.
    ///
    /// @param withCloudInit whether cloud-init writes the files
    public void finish(boolean withCloudInit) {
        if (!embedded.isEmpty()) {
            topLevel.forEach(at -> error(
                    at,
                    "in line %d has a coreos section too"
                            .formatted(embedded.getFirst().line()),
                    "move this one into that file"));
        } else if (withCloudInit && topLevel.isEmpty()) {
            elsewhere.forEach(file -> report.warning(
                    file.entry().at(),
                    FindingCode.EMBEDDED_SECTION,
                    "the coreos section in %s is not applied".formatted(Quoted.of(file.text("path"))),
                    "set the path to " + EmbeddedFile.PATH));
        }
    }

    /// cloud-init reads a text as octal, and a number as YAML does.
    private static boolean isPrivate(EmbeddedFile file) {
        return file.text("owner").matches("|root(:.*)?")
                && file.scalar("permissions").stream()
                        .flatMapToLong(mode ->
                                YamlScalars.whole((mode.style() == YamlNode.Style.PLAIN ? "" : "0") + mode.value())
                                        .stream())
                        .anyMatch(mode -> (mode & GROUP_AND_OTHERS) == 0);
    }

    private void error(Position at, String problem, String remedy) {
        report.error(at, FindingCode.EMBEDDED_SECTION, EmbeddedFile.PATH + " " + problem, remedy);
    }
}
