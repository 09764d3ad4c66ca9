package io.muster.traffic.inventory;

import io.muster.traffic.inventory.MemberClients.Coverage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The clients of all members: the body of [#PATH].
///
/// @param time when it was made, in seconds since 1970
/// @param complete whether every member has reported all its clients
/// @param clients the busiest name first, so that a flood from many addresses is on top too
/// @param limits the request limits, by name
/// @param oldSecret the fingerprint of the secret that a rotation replaces; empty if there is none, or it is unknown
public record ClusterClients(
        long time,
        boolean complete,
        List<SeenClient> clients,
        List<Coverage> members,
        Map<String, Integer> limits,
        String oldSecret) {
    public static final String PATH = "/muster/clients";

    public static ClusterClients merge(
            List<MemberClients> reports, Map<String, Integer> limits, String oldSecret, Instant now) {
        Map<List<String>, SeenClient> merged = new LinkedHashMap<>();
        Map<List<String>, Double> loads = new HashMap<>();
        for (MemberClients report : reports) {
            for (SeenClient client : report.clients()) {
                merged.merge(client.identity(), client, SeenClient::plus);
                loads.merge(group(client), client.load(), Double::sum);
            }
        }
        List<SeenClient> clients = merged.values().stream()
                .sorted(Comparator.comparingDouble((SeenClient each) -> -loads.getOrDefault(group(each), 0.0))
                        .thenComparingDouble(each -> -each.load())
                        .thenComparing(each -> !each.connected())
                        .thenComparing(each -> each.name().isEmpty())
                        .thenComparing(SeenClient::name)
                        .thenComparingLong(SeenClient::idleMillis))
                .toList();
        List<Coverage> members = reports.stream()
                .map(MemberClients::coverage)
                .sorted(Comparator.comparing(Coverage::member))
                .toList();
        boolean complete = members.stream().noneMatch(Coverage::incomplete);
        return new ClusterClients(now.getEpochSecond(), complete, clients, members, limits, oldSecret);
    }

    /// Why clients may be missing, one sentence for each member.
    public List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        for (Coverage member : members) {
            if (member.incomplete()) {
                gaps.add(gap(member));
            }
        }
        return gaps;
    }

    /// The members that have forgotten clients in a restart, one sentence for each.
    public List<String> restarts() {
        return members.stream()
                .filter(member -> member.restartedMillis() >= 0)
                .map(member -> "member " + ClientText.printable(member.member()) + " restarted "
                        + ClientText.time(Duration.ofMillis(member.restartedMillis()))
                        + " ago, and knows only the clients since then")
                .toList();
    }

    static String gap(Coverage member) {
        return "member " + ClientText.printable(member.member())
                + switch (member.reply()) {
                    case NO_RESPONSE -> " did not respond, so its clients are missing";
                    case EARLIER_RELEASE -> " runs an earlier release, which does not report its clients";
                    case REPORTED ->
                        " has had more than " + ClientInventory.CAPACITY
                                + " clients, so its list is incomplete; it keeps the busiest, and certificates before others";
                };
    }

    /// The clients with a certificate that the operator has to replace, by the name in it.
    Map<String, List<SeenClient>> byCertificateName(Predicate<SeenClient> wanted) {
        return clients.stream()
                .filter(client -> client.maintained() != null && wanted.test(client))
                .collect(Collectors.groupingBy(client -> Optional.ofNullable(client.certificate())
                        .map(ShownCertificate::name)
                        .orElse("")));
    }

    // Anyone can claim an address, so anonymous clients are grouped by that of their connection.
    private static List<String> group(SeenClient client) {
        return client.name().isEmpty()
                ? List.of("", client.via().isEmpty() ? client.address() : client.via())
                : List.of(client.name());
    }
}
