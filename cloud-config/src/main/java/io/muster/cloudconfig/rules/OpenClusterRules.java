package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.UrlSyntax;
import java.util.Optional;
import java.util.stream.Stream;

/// The warning about a member that admits anyone on the network.
public final class OpenClusterRules {
    private OpenClusterRules() {}

    public static void check(Value.Section document, Report.Builder report) {
        DeclaredMember.all(document).stream()
                .findFirst()
                .filter(member -> member.lacks(SecretOption.FILE_KEY) || member.has(SecretOption.TRANSITION_KEY))
                .ifPresent(
                        member -> openOption(member)
                                .ifPresent(
                                        option -> report.warning(
                                                member.at(option),
                                                FindingCode.OPEN_CLUSTER,
                                                option
                                                        + " needs no certificate: anyone who reaches it may be able to change all keys, and through fleet run units as root on every machine",
                                                member.hasSecret()
                                                        ? "use only https URLs, and remove cluster_secret_transition"
                                                        : "set cluster-secret to the output of etcdctl secret new, and use https URLs")));
    }

    private static Optional<String> openOption(DeclaredMember member) {
        Stream<String> clients = Stream.of(
                        "listen_client_urls",
                        "listen_client_http_urls",
                        member.lacks("bind_addr") ? "addr" : "bind_addr")
                .filter(option -> isOpen(member, option, ""));
        Stream<String> peers = Stream.of(
                        "listen_peer_urls", member.lacks("peer_bind_addr") ? "peer_addr" : "peer_bind_addr")
                .filter(option -> !member.mayBeProxy() && isOpen(member, option, "peer_"));
        return Stream.concat(clients, peers).findFirst();
    }

    private static boolean isOpen(DeclaredMember member, String option, String prefix) {
        boolean admitsAll = member.lacks(
                SecretOption.FILE_KEY, prefix + "client_cert_auth", prefix + "trusted_ca_file", prefix + "ca_file");
        return member.urls(option).stream()
                .anyMatch(url -> !UrlSyntax.isLoopback(url.host()) && (admitsAll || !url.secure()));
    }
}
