package io.muster.traffic.inventory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A client as printable text, for the table of `etcdctl clients` and for the console.
///
/// @param notes what needs attention, or qualifies the name
public record ClientRow(
        String name,
        String address,
        String requests,
        String bytes,
        String limit,
        String watches,
        List<String> prefixes,
        String lastUse,
        boolean connected,
        String issuer,
        String serial,
        String expires,
        String members,
        List<String> notes) {
    /// The rows of the first clients of a report.
    public static List<ClientRow> of(ClusterClients report, int max) {
        Map<String, List<SeenClient>> namesakes = report.byCertificateName(_ -> true);
        return report.clients().stream()
                .limit(max)
                .map(client -> of(client, report, namesakes))
                .toList();
    }

    /// Whether it is connected, or else its last use.
    public String seen() {
        return connected ? "connected" : lastUse;
    }

    /// The day of the expiry; empty without a certificate.
    public String expiryDate() {
        return expires.replaceFirst("T.*", "");
    }

    private static ClientRow of(SeenClient client, ClusterClients report, Map<String, List<SeenClient>> namesakes) {
        ShownCertificate shown = client.certificate();
        Integer limit = report.limits().get(client.name());
        if (limit == null && shown != null) {
            limit = report.limits().get(shown.name());
        }
        List<String> notes = new ArrayList<>();
        if (client.claimed()) {
            notes.add("claimed by the proxy " + ClientText.printable(client.claimedBy()));
        }
        boolean nameClaimed = client.claimed() && shown != null && shown.name().equals(client.name());
        if (shown != null) {
            addNotes(client, shown, report, namesakes.getOrDefault(shown.name(), List.of()), notes);
        }
        return new ClientRow(
                (client.name().isEmpty() ? "(anonymous)" : ClientText.printable(client.name()))
                        + (nameClaimed ? " (claimed)" : ""),
                client.place(),
                ClientText.rate(client.requestsPerSecond()),
                ClientText.bytes(client.bytesPerSecond()),
                limit == null ? "" : limit + "/s",
                Integer.toString(client.watches()),
                client.prefixes().stream()
                        .map(each -> ClientText.printable(each.prefix()) + " " + Math.round(each.share() * 100) + "%")
                        .toList(),
                ClientText.time(Duration.ofMillis(client.idleMillis())) + " ago",
                client.connected(),
                shown == null ? "" : ClientText.printable(shown.issuer()),
                shown == null ? "" : ClientText.printable(shown.serial()),
                shown == null ? "" : Instant.ofEpochSecond(shown.expiresAt()).toString(),
                ClientText.printable(String.join(",", client.members())),
                notes);
    }

    private static void addNotes(
            SeenClient client,
            ShownCertificate shown,
            ClusterClients report,
            List<SeenClient> namesakes,
            List<String> notes) {
        Instant now = Instant.ofEpochSecond(report.time());
        if (!shown.name().equals(client.name())) {
            notes.add("certificate of " + ClientText.printable(shown.name()));
        }
        if (shown.kind() == ShownCertificate.Kind.AUTOMATIC) {
            notes.add("renews itself");
        } else if (client.rejected()) {
            notes.add("no longer accepted");
        } else if (client.hasMoved(namesakes, next -> !next.equals(shown))) {
            notes.add("replaced");
        } else {
            if (shown.issuer().equals(report.oldSecret())) {
                notes.add("old secret");
            }
            if (shown.firstDue(now).isPresent()) {
                notes.add(CertificateFindings.expiry(shown, now));
            }
        }
    }
}
