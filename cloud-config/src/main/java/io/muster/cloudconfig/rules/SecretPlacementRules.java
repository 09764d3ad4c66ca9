package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.cloudconfig.unit.UnitText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Rules for a cluster secret that would not reach the member, or that other users could read.
public final class SecretPlacementRules {
    private static final String REMEDY = "set it only as cluster-secret in coreos.etcd2";
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");
    private static final Pattern CONTAINER = Pattern.compile("\\b(docker|podman|rkt)\\s");

    private SecretPlacementRules() {}

    /// Checks a document against its source, which also has the parts that were ignored.
    public static void check(List<String> texts, Value.Section document, Report.Builder report) {
        List<DeclaredMember> sections = DeclaredMember.all(document);
        List<Value.Section> units = MemberUnitTexts.units(document).stream()
                .filter(MemberUnitTexts::isMember)
                .toList();
        if (!MemberUnitTexts.of(document).options().contains(SecretOption.FILE_KEY)) {
            if (sections.stream().anyMatch(DeclaredMember::hasSecret)) {
                units.forEach(unit -> bypass(unit, sections.getFirst(), report));
            } else if (!report.hasErrors() && !(sections.isEmpty() && units.isEmpty())) {
                texts.forEach(text -> unused(text, report));
            }
        }
        document.section("coreos").ifPresent(coreos -> exposed("coreos", coreos, report));
        document.sections("write_files").forEach(file -> file(file, sections, report));
    }

    private static void unused(String text, Report.Builder report) {
        List<String> lines = text.lines().toList();
        IntStream.range(0, lines.size())
                .filter(i -> SecretOption.isIn(COMMENT.matcher(lines.get(i)).replaceFirst("")))
                .findFirst()
                .ifPresent(i -> report.error(
                        new Position(i + 1, 1),
                        FindingCode.SECURITY_SETTING,
                        "this line has a cluster secret, but the member would run without it",
                        REMEDY + ", or name its file in cluster-secret-file"));
    }

    /// The variables of a section reach neither a container nor a unit with another name.
    private static void bypass(Value.Section unit, DeclaredMember member, Report.Builder report) {
        String name = unit.text("name").orElseThrow().value();
        String text = Stream.concat(Stream.of(unit), unit.sections("drop_ins").stream())
                .flatMap(part -> part.text("content").stream())
                .map(Value.Text::value)
                .collect(Collectors.joining("\n"));
        List<String> commands = UnitText.values(text, "Service", "ExecStart");
        boolean bypassed = name.equals(member.section().unit())
                ? commands.stream().anyMatch(CONTAINER.asPredicate())
                : MemberStartRules.isStarted(unit)
                        && (!commands.isEmpty()
                                || MemberUnitTexts.variablesIn(text).findAny().isPresent());
        if (bypassed && !unit.flag("mask")) {
            SecurityKeys.reject(
                    unit.at(),
                    SecretOption.KEY,
                    " by " + name,
                    "run the packaged %s, or pass --cluster-secret-file in this unit"
                            .formatted(member.section().unit()),
                    report);
        }
    }

    private static void exposed(String key, Value value, Report.Builder report) {
        if (value instanceof Value.Section section) {
            section.values().forEach((name, inner) -> exposed(name, inner, report));
        } else if (value instanceof Value.Items list) {
            list.items().forEach(item -> exposed(key, item, report));
        } else if (value instanceof Value.Text text
                && !key.equals(SecretOption.KEY)
                && SecretOption.isIn(text.value())) {
            report.error(
                    text.at(),
                    FindingCode.EXPOSED_SECRET,
                    key + " has a cluster secret, which every user of the machine could read there",
                    REMEDY);
        }
    }

    private static void file(Value.Section file, List<DeclaredMember> sections, Report.Builder report) {
        String path =
                FileRules.absolute(file.text("path").map(Value.Text::value).orElse(""));
        if (sections.stream().anyMatch(member -> path.equals(member.values().get(SecretOption.FILE_KEY)))) {
            report.warning(
                    file.at(),
                    FindingCode.CLUSTER_SECRET,
                    "every boot rewrites the secret in %s, which undoes a rotation".formatted(Quoted.of(path)),
                    REMEDY);
        }
        if (file.text("permissions")
                        .filter(mode -> mode.value().matches(".*[0-3]"))
                        .isEmpty()
                && file.text("content")
                        .filter(content -> SecretOption.isIn(
                                MemberUnitTexts.decoded(file, content).value()))
                        .isPresent()) {
            report.error(
                    file.at(),
                    FindingCode.EXPOSED_SECRET,
                    "%s has a cluster secret, and every user of the machine could read it".formatted(Quoted.of(path)),
                    "set permissions to \"0600\"");
        }
    }
}
