package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.EtcdFlags;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rules for valid security settings that would not reach the member.
final class MemberSecurityRules {
    private MemberSecurityRules() {}

    /// @param sections the one that the machine runs first
    static void check(Value.Section document, List<DeclaredMember> sections, Report.Builder report) {
        MemberUnitTexts.units(document).stream()
                .filter(MemberUnitTexts::isMember)
                .flatMap(unit -> unit.sections("drop_ins").stream())
                .forEach(dropIn -> unreadDropIn(dropIn, report));
        sections.stream().findFirst().ifPresent(member -> replacedByFile(member, report));
        if (sections.size() > 1) {
            String running = sections.getFirst().section().key();
            DeclaredMember unused = sections.getLast();
            // etcd 0.4's ca_file became trusted_ca_file.
            Set<String> set = securityOptions(sections.getFirst())
                    .map(option -> option.replace("trusted_", ""))
                    .collect(Collectors.toSet());
            securityOptions(unused)
                    .filter(option -> !set.contains(option.replace("trusted_", "")))
                    .filter(option -> option.equals(SecretOption.FILE_KEY)
                            || sections.getFirst().knows(option))
                    .forEach(option -> SecurityKeys.reject(
                            unused.at(option),
                            option.equals(SecretOption.FILE_KEY) ? SecretOption.KEY : option,
                            ", because the member runs with coreos." + running,
                            "move it there",
                            report));
        }
    }

    private static Stream<String> securityOptions(DeclaredMember member) {
        return member.values().keySet().stream().filter(SecurityKeys::isOption);
    }

    private static void unreadDropIn(Value.Section dropIn, Report.Builder report) {
        if (dropIn.text("name").filter(name -> name.value().endsWith(".conf")).isEmpty()) {
            dropIn.text("content")
                    .flatMap(content -> SecurityKeys.inUnit(content.value()))
                    .ifPresent(option -> SecurityKeys.reject(
                            dropIn.at(),
                            option,
                            " with its drop-in",
                            "give the drop-in a name that ends in .conf",
                            report));
        }
    }

    private static void replacedByFile(DeclaredMember member, Report.Builder report) {
        if (!member.values().containsKey("config_file")) {
            return;
        }
        for (String option : member.values().keySet()) {
            if (option.equals("config_file") || EtcdFlags.MUSTER_ONLY.contains(option.replace('_', '-'))) {
                continue;
            }
            String remedy = "move it into that file";
            if (SecurityKeys.isOption(option)) {
                SecurityKeys.reject(member.at(option), option, ", because config_file replaces it", remedy, report);
            } else {
                report.warning(
                        member.at(option),
                        FindingCode.USELESS_SETTING,
                        option + " is ignored, because config_file replaces it",
                        remedy);
            }
        }
    }
}
