package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Quoted;
import io.muster.cloudconfig.report.Report;
import io.muster.cloudconfig.schema.EtcdOptions;
import io.muster.common.etcd.Flag;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rules for the addresses of a member. They report addresses with which its server does not start.
final class MemberAddressRules {
    /// The options that hold URLs, with their usual ports.
    private static final Map<String, String> URLS = Map.of(
            "listen_client_urls",
            "2379",
            "listen_client_http_urls",
            "2379",
            "listen_metrics_urls",
            "2381",
            "advertise_client_urls",
            "2379",
            "listen_peer_urls",
            "2380",
            "initial_advertise_peer_urls",
            "2380");

    /// The options of etcd 0.4 that hold one HOST:PORT, with their usual ports.
    private static final Map<String, String> HOST_PORTS =
            Map.of("addr", "4001", "bind_addr", "4001", "peer_addr", "7001", "peer_bind_addr", "7001");

    /// Sample addresses, which replace the placeholders during the check.
    private static final Addresses SAMPLES = new Addresses("192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2");

    /// The beginning of a part that a template engine or systemd fills in later.
    private static final Pattern OPEN = Pattern.compile("[$%<{]");

    private static final Pattern URL = Pattern.compile("(?<scheme>https?://)?(?<place>[^/?#]*)(?<rest>.*)");
    private static final Pattern HOST_PORT =
            Pattern.compile("(?<host>\\[[^\\[\\]]*]|[^:\\[\\]@]*)(?::(?<port>[0-9]{1,5}))?");
    private static final int LAST_PORT = 65535;

    /// A limit for one value. Each position has to be searched in the source.
    private static final int MAX_FINDINGS = 50;

    private MemberAddressRules() {}

    /// @param what completes a sentence about the address
    private record Fault(String what, String remedy) {}

    static void check(DeclaredMember member, Report.Builder report) {
        member.options().values().forEach((option, value) -> {
            if (!(value instanceof Value.Text text) || !member.values().containsKey(option)) {
                return;
            }
            if (option.equals("initial_cluster")) {
                each(option, text, MemberAddressRules::member, report);
            } else if (URLS.containsKey(option)) {
                each(option, text, url -> url(url, URLS.getOrDefault(option, "")), report);
            } else if (HOST_PORTS.containsKey(option)) {
                String port = EtcdOptions.flagOf(option, member.mayBeV04())
                                .orElseThrow()
                                .kind()
                                .equals(new Flag.Kind.Address(true))
                        ? ""
                        : HOST_PORTS.getOrDefault(option, "");
                each(
                        option,
                        text,
                        hostPort -> hostPort.startsWith(":")
                                ? Optional.of(new Fault("has no host", "write HOST" + hostPort))
                                : hostPort(hostPort, "", port),
                        report);
            }
        });
    }

    /// Whether a value has parts that are filled in later. Placeholders for addresses do not count.
    static boolean isOpen(String value) {
        return OPEN.matcher(SAMPLES.fill(value)).find()
                || TemplatePlaceholders.find(value).isPresent();
    }

    private static void each(
            String option, Value.Text text, Function<String, Optional<Fault>> check, Report.Builder report) {
        int start = 0;
        int findings = 0;
        for (String part : text.value().split(",", -1)) {
            String address = part.strip();
            Optional<Fault> fault = isOpen(address) ? Optional.empty() : check.apply(address);
            if (fault.isPresent() && findings++ < MAX_FINDINGS) {
                report.warning(
                        text.at(start + Math.max(0, part.indexOf(address))),
                        FindingCode.MEMBER_ADDRESS,
                        "%s has %s, which %s: the member will not start"
                                .formatted(
                                        option, Quoted.of(address), fault.get().what()),
                        Quoted.withoutPassword(fault.get().remedy()));
            }
            start += part.length() + 1;
        }
    }

    private static Optional<Fault> member(String member) {
        int equals = member.indexOf('=');
        if (member.isEmpty()) {
            return Optional.empty();
        }
        return equals <= 0
                ? Optional.of(new Fault("has no member name", "write NAME=http://HOST:2380"))
                : url(member.substring(equals + 1).strip(), "2380");
    }

    private static Optional<Fault> url(String url, String port) {
        Matcher parts = URL.matcher(url);
        if (url.isEmpty()) {
            return Optional.of(new Fault("is not an address", "remove the comma"));
        }
        if (url.matches("(?s).*\\s.*") || !parts.matches()) {
            return Optional.of(new Fault("contains white space", "separate addresses by commas only"));
        }
        if (url.matches("unixs?://.+")) {
            return Optional.empty();
        }
        if (parts.group("scheme") == null) {
            return Optional.of(new Fault("does not begin with http:// or https://", "write http://" + url));
        }
        if (!parts.group("rest").isEmpty()) {
            return Optional.of(new Fault("has more than host and port", "remove " + Quoted.of(parts.group("rest"))));
        }
        return hostPort(parts.group("place"), parts.group("scheme"), port);
    }

    /// @param port the usual port, or empty when the address needs none
    private static Optional<Fault> hostPort(String hostPort, String scheme, String port) {
        Matcher parts = HOST_PORT.matcher(SAMPLES.fill(hostPort));
        if (!parts.matches()) {
            return Optional.of(
                    new Fault("is not of the form %sHOST:PORT".formatted(scheme), "write an IPv6 address in brackets"));
        }
        if (parts.group("port") == null) {
            return port.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Fault("has no port", "write %s%s:%s".formatted(scheme, hostPort, port)));
        }
        return Integer.parseInt(parts.group("port")) > LAST_PORT
                ? Optional.of(new Fault("has an invalid port", "the highest port is " + LAST_PORT))
                : Optional.empty();
    }
}
