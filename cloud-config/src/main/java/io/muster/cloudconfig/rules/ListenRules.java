package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.EtcdOptions;
import io.muster.common.etcd.UrlSyntax;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rules that compare the URLs on which a member listens with those that it advertises. The hosts may differ, as
/// behind NAT.
record ListenRules(DeclaredMember member, Deployment deployment, Report.Builder report) {
    void check() {
        OptionValues.REPLACEMENTS.forEach((old, replacements) -> replacements.stream()
                .filter(option -> member.has(old) && member.has(option))
                .forEach(option -> report.warning(
                        member.at(option),
                        FindingCode.CONFLICTING_OPTIONS,
                        "%s and %s exclude each other: the member will not start".formatted(old, option),
                        "use either the addr options or the URL options")));
        if (member.mayBeProxy()) {
            return;
        }
        if (member.has("listen_client_urls")
                && member.lacks("advertise_client_urls", "addr", "discovery", "discovery_fallback")) {
            report.warning(
                    member.at("listen_client_urls"),
                    FindingCode.CONFLICTING_OPTIONS,
                    "listen_client_urls is set and advertise_client_urls is not: the member will not start",
                    "set advertise_client_urls to an address that clients can reach");
        }
        if (member.lacks("listen_client_http_urls")) {
            compare("advertise_client_urls", "listen_client_urls", "");
        }
        if (!member.isAlone()) {
            compare("initial_advertise_peer_urls", "listen_peer_urls", "peer_");
        }
    }

    private void compare(String advertiseUrls, String listenUrls, String prefix) {
        String advertise = member.first(prefix + "addr").orElse(advertiseUrls);
        String listen = member.first(prefix + "bind_addr").orElse(listenUrls);
        List<UrlSyntax> advertised = member.urls(advertise);
        List<UrlSyntax> listening = member.urls(listen);
        if (member.lacks(listenUrls, prefix + "bind_addr", prefix + "addr") && !member.mayBeV04()) {
            String preset = EtcdOptions.flagOf(listenUrls, false).orElseThrow().preset();
            listening = Stream.of(preset.split(",", -1))
                    .map(url -> member.requiresTls() ? url.replace("http:", "https:") : url)
                    .map(UrlSyntax::parse)
                    .toList();
        }
        if (advertised.isEmpty() || listening.isEmpty()) {
            return;
        }
        List<UrlSyntax> open = listening;
        if (advertised.stream().noneMatch(url -> open.stream().anyMatch(socket -> serves(socket, url)))) {
            UrlSyntax url = advertised.getFirst();
            report.warning(
                    member.at(advertise),
                    FindingCode.UNREACHABLE_MEMBER,
                    "%s has %s, but the member listens only on %s"
                            .formatted(
                                    advertise,
                                    Quoted.of(url.text()),
                                    Quoted.of(open.stream().map(UrlSyntax::text).collect(Collectors.joining(",")))),
                    "give %s the same scheme and port, on an address that others can reach".formatted(listen));
        }
    }

    private boolean serves(UrlSyntax socket, UrlSyntax advertised) {
        Addresses known = deployment.addresses();
        String host = known == null ? advertised.host() : known.fill(advertised.host());
        // a hostname may resolve to a loopback address
        boolean isRemote = (DeclaredMember.isIpAddress(host) || Addresses.hasPlaceholder(host))
                && !UrlSyntax.isLoopback(host)
                && !UrlSyntax.isWildcard(host);
        return socket.secure() == advertised.secure()
                && socket.port() == advertised.port()
                && !(isRemote && UrlSyntax.isLoopback(socket.host()));
    }
}
