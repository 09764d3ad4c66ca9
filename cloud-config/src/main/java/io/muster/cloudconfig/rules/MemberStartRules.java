package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.cloudconfig.unit.UnitText;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Rules for a member that never starts. Options alone do not start its unit.
final class MemberStartRules {
    private static final Set<String> PULLING = Set.of("Wants", "Requires", "BindsTo", "Upholds");

    private MemberStartRules() {}

    static void check(Value.Section document, Value.Section coreos, Report.Builder report) {
        List<Value.Section> units = coreos.sections("units");
        List<OptionSection> members = Stream.of(OptionSection.ETCD2, OptionSection.ETCD)
                .filter(section -> coreos.section(section.key())
                        .filter(options -> !options.values().isEmpty())
                        .isPresent())
                .toList();
        if (members.isEmpty()
                || startsAnyName(units)
                || members.stream().anyMatch(section -> isStarted(section, units) || isPulledIn(section, units))
                || Stream.concat(units.stream(), document.sections("write_files").stream())
                        .flatMap(part -> part.text("content").stream())
                        .flatMap(content -> content.value().lines())
                        .anyMatch(MemberStartRules::isStartedBy)) {
            return;
        }
        OptionSection member = members.getFirst();
        coreos.section(member.key())
                .ifPresent(options -> report.warning(
                        options.at(),
                        FindingCode.NOT_STARTED,
                        "coreos.%s has options, and nothing starts %s".formatted(member.key(), member.unit()),
                        "add it to coreos.units with command: start"));
    }

    /// Each name of the member starts the configured unit.
    private static boolean startsAnyName(List<Value.Section> units) {
        return units.stream()
                .filter(MemberStartRules::isStarted)
                .flatMap(unit -> unit.text("name").stream())
                .anyMatch(name -> name.value().matches("etcd(2|-member)?\\.service"));
    }

    static boolean isStarted(OptionSection section, List<Value.Section> units) {
        return units.stream()
                .anyMatch(unit -> unit.text("name")
                                .filter(name -> name.value().equals(section.unit()))
                                .isPresent()
                        && isStarted(unit));
    }

    static boolean isStarted(Value.Section unit) {
        return !unit.flag("mask")
                && (unit.flag("enable")
                        || unit.text("command")
                                .filter(command -> !command.value().equals("stop"))
                                .isPresent());
    }

    /// Whether a line of a script or unit can be `systemctl start etcd2`.
    private static boolean isStartedBy(String line) {
        int start = line.indexOf("start ");
        return start >= 0 && line.indexOf("etcd", start) >= 0;
    }

    /// Whether another unit starts the member.
    private static boolean isPulledIn(OptionSection section, List<Value.Section> units) {
        return units.stream()
                .filter(MemberStartRules::isStarted)
                .flatMap(unit -> Stream.concat(Stream.of(unit), unit.sections("drop_ins").stream()))
                .flatMap(part -> part.text("content").stream())
                .flatMap(content -> UnitText.words(content.value(), PULLING).stream())
                .anyMatch(word -> word.word().equals(section.unit()));
    }
}
