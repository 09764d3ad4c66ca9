package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Reports units that CoreOS had and Muster does not ship. It is only a hint, because another package can install them.
final class MissingUnitRules {
    private static final Set<String> COREOS_UNITS = Set.of(
            "containerd.service",
            "coreos-metadata.service",
            "coreos-setup-environment.service",
            "docker.service",
            "docker.socket",
            "early-docker.service",
            "flanneld.service",
            "ip6tables-restore.service",
            "iptables-restore.service",
            "iscsid.service",
            "nfs-server.service",
            "nfsd.service",
            "ntpd.service",
            "rkt-api.service",
            "rkt-metadata.service",
            "rpc-mountd.service",
            "rpc-statd.service",
            "rpcbind.service",
            "sshd.socket",
            "update-engine.service");

    private MissingUnitRules() {}

    static void check(Value.Section document, List<Value.Section> units, Report.Builder report) {
        Set<String> missing = new HashSet<>(COREOS_UNITS);
        units.stream()
                .filter(unit -> unit.text("content").isPresent())
                .flatMap(unit -> unit.text("name").stream())
                .forEach(name -> missing.remove(name.value()));
        document.sections("write_files").stream()
                .flatMap(file -> file.text("path").stream())
                .map(Value.Text::value)
                .forEach(path -> missing.remove(path.substring(path.lastIndexOf('/') + 1)));
        units.stream()
                .filter(MemberStartRules::isStarted)
                .flatMap(unit -> unit.text("name").stream())
                .filter(name -> missing.contains(name.value()))
                .forEach(name -> report.info(
                        name.at(),
                        FindingCode.MISSING_UNIT,
                        "%s was part of CoreOS, and Muster does not ship it".formatted(name.value()),
                        "make sure that it is installed, or give it content"));
    }
}
