package io.muster.traffic.inventory;

import io.muster.keyspace.membership.IssuedCertificate;
import io.muster.keyspace.membership.Revocations;
import io.muster.traffic.inventory.MemberClients.Coverage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What it would do to drop a cluster secret, as printable lines.
///
/// @param clients those that would, or may, lose their access
/// @param unknown why some clients cannot be checked
/// @param notes smaller gaps, which the list of issued certificates mostly closes
public record CutOff(List<String> clients, List<String> unknown, List<String> notes) {
    /// Takes a [Question] from a holder of the secret, and returns a [CutOff].
    public static final String PATH = "/muster/secret/cut-off";

    /// Names the secret to drop by its fingerprint.
    public record Question(String secret) {}

    /// Checks the clients that members have seen, and the names that have received a certificate.
    ///
    /// @param issued the newest certificate of each name
    public static CutOff of(
            String secret, ClusterClients seen, Map<String, IssuedCertificate> issued, Revocations revocations) {
        Instant now = Instant.ofEpochSecond(seen.time());
        // A claim is no evidence that a client has moved.
        Map<String, List<SeenClient>> byName = seen.byCertificateName(client -> !client.claimed()
                || Optional.ofNullable(client.certificate())
                        .filter(shown -> shown.issuer().equals(secret))
                        .isPresent());
        Map<String, List<String>> lines = new TreeMap<>();
        byName.forEach((name, namesakes) -> {
            for (SeenClient client : namesakes) {
                if (dependsOn(secret, client, namesakes, now)) {
                    lines.computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(ClientText.printable(name) + " at " + client.place() + ", " + client.presence());
                }
            }
        });
        List<String> restarts = seen.restarts();
        issued.forEach((name, newest) -> {
            boolean valid = newest.expires().isAfter(now) && newest.generation() >= revocations.generation(name);
            boolean usesOther = byName.getOrDefault(name, List.of()).stream()
                    .map(SeenClient::certificate)
                    .anyMatch(shown -> shown != null && !shown.issuer().equals(secret));
            if (!valid || lines.containsKey(name)) {
                return;
            }
            if (newest.issuer().equals(secret) && !isSuperseded(newest, byName.getOrDefault(name, List.of()), now)) {
                lines.put(name, List.of(ClientText.printable(name) + ", whose newest certificate is from this secret"));
            } else if (!usesOther && !restarts.isEmpty()) {
                // The restart may have erased its use of an earlier certificate.
                lines.put(
                        name,
                        List.of(ClientText.printable(name)
                                + ", which no member has seen with its newest certificate since a restart"));
            }
        });
        return new CutOff(
                lines.values().stream().flatMap(List::stream).distinct().toList(),
                seen.members().stream()
                        .filter(Coverage::lacksCertificates)
                        .map(ClusterClients::gap)
                        .toList(),
                restarts);
    }

    private static boolean dependsOn(String secret, SeenClient client, List<SeenClient> namesakes, Instant now) {
        ShownCertificate shown = client.certificate();
        return shown != null
                && shown.issuer().equals(secret)
                && (client.connected() || shown.remaining(now).isPositive())
                && !client.hasMoved(namesakes, next -> !next.issuer().equals(secret));
    }

    // By a certificate that was issued without reaching the cluster, or by a return to the earlier one.
    private static boolean isSuperseded(IssuedCertificate newest, List<SeenClient> namesakes, Instant now) {
        boolean hasBeenUsed = namesakes.stream()
                .map(SeenClient::certificate)
                .anyMatch(shown -> shown != null
                        && shown.issuer().equals(newest.issuer())
                        && shown.expiresAt() == newest.expires().getEpochSecond());
        return namesakes.stream()
                .map(SeenClient::certificate)
                .anyMatch(shown -> shown != null
                        && !shown.issuer().equals(newest.issuer())
                        && shown.remaining(now).isPositive()
                        && (hasBeenUsed || shown.issuedAt() >= newest.issued().getEpochSecond()));
    }
}
