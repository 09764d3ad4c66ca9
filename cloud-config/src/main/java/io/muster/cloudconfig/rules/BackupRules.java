package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.BackupFlags;
import io.muster.common.etcd.Flag;
import java.util.Optional;

/// Rules for the options of the continuous backup.
record BackupRules(DeclaredMember member, Report.Builder report) {
    void check() {
        for (Flag flag : BackupFlags.ALL) {
            String option = flag.name().replace('-', '_');
            known(option)
                    .flatMap(value -> BackupFlags.fault(flag.name(), value, !member.lacks("backup_url"))
                            .or(() -> flag.name().equals(BackupFlags.RESTORE_AFTER)
                                    ? BackupFlags.restoreConflict(value, others())
                                    : Optional.empty()))
                    .ifPresent(fault -> refuse(option, fault));
        }
    }

    // An unknown option counts as suitable.
    private BackupFlags.Others others() {
        String join = member.lacks("join") ? "auto" : known("join").orElse("kubernetes");
        return new BackupFlags.Others(
                !member.lacks(SecretOption.FILE_KEY),
                member.mayBeProxy() || join.equals("kubernetes") || !member.lacks("discovery", "discovery_token"),
                member.lacks("backup_max_lag") ? "" : known("backup_max_lag").orElse("1s"),
                known("backup_start_empty").orElse(""));
    }

    private Optional<String> known(String option) {
        return member.get(option).filter(value -> !value.isEmpty() && !MemberAddressRules.isOpen(value));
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
