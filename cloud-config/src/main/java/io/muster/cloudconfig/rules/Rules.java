package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.OptionSection;

/// All rules beyond keys and types. A problem is an error when coreos-cloudinit rejects it or when it does harm.
/// Otherwise it is a warning.
public final class Rules {
    private Rules() {}

    public static void check(Value.Section document, Deployment deployment, Report.Builder report) {
        HostnameRules.check(document, report);
        AccountRules.check(document, report);
        CredentialRules.check(document, report);
        FileRules.check(document.sections("write_files"), report);
        MemberRules.check(document, deployment, report);
        document.section("coreos").ifPresent(coreos -> {
            UnitRules.check(coreos, report);
            CommandLineRules.check(coreos, report);
            ExecStartRules.check(coreos.sections("units"), report);
            MemberStartRules.check(document, coreos, report);
            OrderingRules.check(coreos.sections("units"), report);
            PortRules.check(coreos, report);
            MissingUnitRules.check(document, coreos.sections("units"), report);
            coreos.section("update").ifPresent(update -> PlaceholderRules.check(update, report));
            for (OptionSection section : OptionSection.values()) {
                coreos.section(section.key()).ifPresent(options -> options(section, options, report));
            }
            coreos.section("oem")
                    .filter(oem -> oem.text("id").isEmpty())
                    .ifPresent(oem -> report.warning(
                            oem.at(),
                            FindingCode.USELESS_SETTING,
                            "coreos.oem has no id, so /etc/oem-release is not written",
                            "add an id"));
        });
    }

    private static void options(OptionSection section, Value.Section options, Report.Builder report) {
        PlaceholderRules.check(options, report);
        if (section != OptionSection.FLANNEL) {
            OptionRules.check(options, report);
        }
    }
}
