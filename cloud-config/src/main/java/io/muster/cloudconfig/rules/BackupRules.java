package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.common.etcd.BackupFlags;
import io.muster.common.etcd.Flag;

/// Rules for the options of the continuous backup.
record BackupRules(DeclaredMember member, Report.Builder report) {
    void check() {
        for (Flag flag : BackupFlags.ALL) {
            String option = flag.name().replace('-', '_');
            member.get(option)
                    .filter(value -> !value.isEmpty() && !MemberAddressRules.isOpen(value))
                    .flatMap(value -> BackupFlags.fault(flag.name(), value, !member.lacks("backup_url")))
                    .ifPresent(fault -> refuse(option, fault));
        }
    }

    private void refuse(String option, String fault) {
        int remedy = fault.lastIndexOf("; ");
        report.warning(
                member.at(option),
                FindingCode.CONFLICTING_OPTIONS,
                option + " " + fault.substring(0, remedy) + ": the member will not start",
                fault.substring(remedy + 2));
    }
}
