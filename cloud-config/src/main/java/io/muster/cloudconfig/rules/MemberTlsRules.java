package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.SecretOption;
import io.muster.common.etcd.UrlSyntax;
import java.util.Optional;
import java.util.stream.Stream;

/// Rules for the TLS options of a member. Those for peers have the prefix `peer_`.
record MemberTlsRules(DeclaredMember member, Report.Builder report) {
    private static final String STOPS = ": the member will not start";

    void check() {
        Stream.of("", "client_", "peer_", "peer_client_")
                .forEach(prefix -> pair(prefix + "cert_file", prefix + "key_file"));
        if (member.has("join")) {
            pair("join_cert", "join_key");
        }
        if (member.has("discovery_token")) {
            pair("discovery_cert", "discovery_key");
        }
        if (member.hasSecret() || member.elsewhere().contains(SecretOption.FILE_KEY)) {
            return;
        }
        side("client", "", "listen_client_urls", "listen_client_http_urls", "listen_metrics_urls");
        if (!member.mayBeProxy()) {
            side("peer", "peer_", "listen_peer_urls");
        }
    }

    private void pair(String certificate, String key) {
        if (member.has(certificate) && member.lacks(key)) {
            warn(certificate, "%s is set and %s is not".formatted(certificate, key) + STOPS, "set both or none");
        } else if (member.has(key) && member.lacks(certificate)) {
            warn(key, "%s is set and %s is not".formatted(key, certificate) + STOPS, "set both or none");
        }
    }

    private void side(String kind, String prefix, String... listen) {
        Optional<String> secure = Stream.of(listen)
                .filter(option -> member.urls(option).stream().anyMatch(UrlSyntax::secure))
                .findFirst();
        if (secure.isPresent() && member.lacks(prefix + "cert_file", prefix + "key_file", prefix + "auto_tls")) {
            warn(
                    secure.get(),
                    secure.get() + " has an https URL, and there is no certificate" + STOPS,
                    "set %scert_file and %<skey_file, or %<sauto_tls for a trial".formatted(prefix));
        }
        String auth = prefix + "client_cert_auth";
        if (member.has(auth) && member.lacks(prefix + "trusted_ca_file", prefix + "ca_file")) {
            warn(
                    auth,
                    "%s without %strusted_ca_file accepts any certificate from a public CA, and none from yours"
                            .formatted(auth, prefix),
                    "set %strusted_ca_file".formatted(prefix));
        }
        String names = kind + "_cert_allowed_cn";
        String hosts = kind + "_cert_allowed_hostname";
        if (member.has(names) && member.has(hosts)) {
            warn(hosts, "%s and %s exclude each other".formatted(names, hosts) + STOPS, "keep one of them");
        }
        Optional<String> restriction = member.first(kind + "_crl_file", names, hosts);
        if (kind.equals("peer") && member.has("peer_auto_tls") && member.lacks("peer_cert_file")) {
            restriction
                    .or(() -> member.first(auth))
                    .ifPresent(option -> warn(
                            option,
                            "%s rejects the certificates of peer_auto_tls: no cluster forms".formatted(option),
                            "set peer_cert_file and peer_key_file instead of peer_auto_tls"));
        } else if (secure.isPresent() && member.lacks(auth, prefix + "trusted_ca_file", prefix + "ca_file")) {
            restriction.ifPresent(option -> warn(
                    option,
                    "%s cannot be enforced while no certificate is required".formatted(option) + STOPS,
                    "set %s and %strusted_ca_file".formatted(auth, prefix)));
        }
        // a proxy uses these options for its connections to the members
        if (!member.mayBeProxy() && isPlain(prefix, listen)) {
            member.first(auth, prefix + "ca_file", prefix + "cert_file", prefix + "auto_tls")
                    .or(() -> restriction)
                    .ifPresent(option -> warn(
                            option,
                            "%s has no effect, because %s has no https URL".formatted(option, listen[0]),
                            "use https in the listen and advertise URLs"));
        }
    }

    /// The `host:port` options get their scheme from the certificate.
    private boolean isPlain(String prefix, String... listen) {
        return member.lacks(prefix + "addr", prefix + "bind_addr")
                && !member.mayBeV04()
                && Stream.of(listen)
                        .allMatch(option -> member.lacks(option)
                                || (!member.urls(option).isEmpty()
                                        && member.urls(option).stream().noneMatch(UrlSyntax::secure)));
    }

    private void warn(String option, String sentence, String remedy) {
        report.warning(member.at(option), FindingCode.MEMBER_TLS, sentence, remedy);
    }
}
