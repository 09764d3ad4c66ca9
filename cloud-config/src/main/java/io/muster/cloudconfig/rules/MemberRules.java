package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.EtcdOptions;
import io.muster.cloudconfig.schema.OptionSection;
import io.muster.common.etcd.Flag;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Rules for the sections that configure a member: `coreos.etcd` and `coreos.etcd2`.
final class MemberRules {
    /// The options that [MemberAddressRules] checks.
    private static final Pattern CHECKED = Pattern.compile(".*_urls|(peer_)?(bind_)?addr");

    private static final int HEARTBEATS_PER_ELECTION = 5;
    private static final int ELECTION_MAX = 50_000;

    private MemberRules() {}

    static void check(Value.Section document, Deployment deployment, Report.Builder report) {
        List<DeclaredMember> sections = DeclaredMember.all(document);
        DiscoveryRules.check(document, sections, report);
        MemberSecurityRules.check(document, sections, report);
        SecretRules.checkValues(sections, report);
        for (DeclaredMember member : sections) {
            MemberAddressRules.check(member, report);
            member.options().values().keySet().forEach(option -> value(member, option, report));
            ClusterSizeRules.check(member.options(), deployment, report);
        }
        sections.stream().findFirst().ifPresent(member -> {
            timing(member, report);
            new BackupRules(member, report).check();
            new BootstrapRules(member, deployment, report).check();
            new ClusterIdentityRules(member, deployment, report).check();
            new ListenRules(member, deployment, report).check();
            new MemberTlsRules(member, report).check();
            new SecretRules(member, report).check(document, deployment);
        });
    }

    private static void value(DeclaredMember member, String option, Report.Builder report) {
        String value = member.values().get(option);
        if (value == null) {
            omitted(member, option, report);
            return;
        }
        boolean isChecked = CHECKED.matcher(option).matches()
                || (option.equals("proxy") && member.section() == OptionSection.ETCD2);
        Optional<Flag> flag = EtcdOptions.flagOf(option, member.mayBeV04());
        if (isChecked || flag.isEmpty()) {
            return;
        }
        if (flag.get().kind() instanceof Flag.Kind.Refused && !member.mayBeV04()) {
            report.warning(
                    member.at(option),
                    FindingCode.CONFLICTING_OPTIONS,
                    "%s needs compat: 0.4: the packaged member will not start".formatted(option),
                    "add that, or use discovery, initial_cluster or join");
        } else if (!MemberAddressRules.isOpen(value)) {
            flag.get()
                    .fault(flag.get().decimal(value))
                    .ifPresent(fault -> report.warning(
                            member.at(option),
                            FindingCode.INVALID_VALUE,
                            "%s is not a value for %s: the member will not start".formatted(Quoted.of(value), option),
                            fault));
        }
    }

    private static void omitted(DeclaredMember member, String option, Report.Builder report) {
        OptionValues.whyOmitted(member.section(), member.options(), option)
                .ifPresent(why -> report.warning(
                        member.at(option),
                        FindingCode.USELESS_SETTING,
                        "%s is an option of etcd 0.4 and is ignored: %s".formatted(option, why),
                        "remove it"));
        if (option.equals("max_snapshots") || option.equals("max_wals")) {
            report.warning(
                    member.at(option),
                    FindingCode.USELESS_SETTING,
                    "0 for %s counts as not set, as in coreos-cloudinit".formatted(option),
                    "to retain all files, set %s=0 in a drop-in"
                            .formatted(member.section().variable(option)));
        }
    }

    private static void timing(DeclaredMember member, Report.Builder report) {
        if (!member.knows("heartbeat_interval") || !member.knows("election_timeout") || member.mayBeV04()) {
            return;
        }
        long heartbeat = millis(member, "heartbeat_interval");
        long election = millis(member, "election_timeout");
        if (heartbeat > 0
                && election > 0
                && (election / HEARTBEATS_PER_ELECTION < heartbeat || election > ELECTION_MAX)) {
            report.warning(
                    member.at(member.has("election_timeout") ? "election_timeout" : "heartbeat_interval"),
                    FindingCode.CONFLICTING_OPTIONS,
                    "election_timeout is %d and heartbeat_interval is %d: the member will not start"
                            .formatted(election, heartbeat),
                    "set election_timeout to at least %d heartbeat intervals, and at most %d"
                            .formatted(HEARTBEATS_PER_ELECTION, ELECTION_MAX));
        }
    }

    private static long millis(DeclaredMember member, String option) {
        return Long.parseLong(member.get(option)
                .orElse(EtcdOptions.flagOf(option, false).orElseThrow().preset()));
    }
}
