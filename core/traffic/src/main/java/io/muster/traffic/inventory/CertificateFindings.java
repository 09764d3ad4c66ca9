package io.muster.traffic.inventory;

import io.muster.common.tls.CertificateExpiry;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The certificates in use at one member that need attention. They have no addresses, because `doctor` needs no user.
///
/// @param inUse the earliest expiry first
/// @param expiring those of them that are due
/// @param ofOldSecret those that a rotation will cut off
/// @param doubtful the names of absent clients among these, which another member may know with a new one
public record CertificateFindings(
        List<ShownCertificate> inUse,
        List<ShownCertificate> expiring,
        List<ShownCertificate> ofOldSecret,
        Set<String> doubtful) {
    public static final String EXPIRY_CHECK = "client-certificate";
    public static final String SECRET_CHECK = "secret-clients";

    /// Examines the clients of a member.
    ///
    /// @param elsewhere the clients of other members, as far as they are known
    /// @param oldSecrets the fingerprints of the secrets that a rotation may be about to drop
    public static CertificateFindings of(
            List<SeenClient> own, List<SeenClient> elsewhere, List<String> oldSecrets, Instant now) {
        Map<List<String>, List<SeenClient>> namesakes = Stream.concat(own.stream(), elsewhere.stream())
                .collect(Collectors.groupingBy(CertificateFindings::namesakeKey));
        List<ShownCertificate> inUse = new ArrayList<>();
        List<ShownCertificate> expiring = new ArrayList<>();
        List<ShownCertificate> old = new ArrayList<>();
        Set<String> doubtful = new TreeSet<>();
        for (SeenClient client : own) {
            ShownCertificate shown = client.maintained();
            if (shown == null || client.absentMillis() > shown.lifetime().toMillis()) {
                continue;
            }
            Predicate<Predicate<ShownCertificate>> stays =
                    suitable -> !client.hasMoved(namesakes.getOrDefault(namesakeKey(client), List.of()), suitable);
            boolean current = stays.test(next -> next.usableUntil() > shown.usableUntil());
            boolean due = current && shown.isDue(now);
            boolean endangered = oldSecrets.contains(shown.issuer())
                    && (client.connected() || shown.remaining(now).isPositive())
                    && stays.test(next -> !next.issuer().equals(shown.issuer()));
            addIf(current, shown, inUse);
            addIf(due, shown, expiring);
            addIf(endangered, shown, old);
            if (((current && shown.firstDue(now).isPresent()) || endangered) && !client.connected()) {
                doubtful.add(shown.name());
            }
        }
        return new CertificateFindings(byExpiry(inUse), byExpiry(expiring), byExpiry(old), doubtful);
    }

    /// The trusted CAs on which the certificates in use depend.
    public List<CertificateExpiry> trustedCas() {
        return inUse.stream()
                .flatMap(shown -> shown.cas().stream())
                .filter(ca -> ca.position() == CertificateExpiry.Position.TRUSTED)
                .distinct()
                .toList();
    }

    /// The warnings of `doctor`.
    ///
    /// @param member the member's ID, in hexadecimal
    public List<Problem> problems(String member, Instant now) {
        List<Problem> problems = new ArrayList<>();
        if (!expiring.isEmpty()) {
            boolean issued = expiring.stream().allMatch(each -> each.kind() == ShownCertificate.Kind.ISSUED);
            problems.add(new Problem(
                    false,
                    EXPIRY_CHECK,
                    member,
                    "client certificates in use are due: "
                            + ClientText.list(expiring.stream()
                                    .map(each -> describe(each, now))
                                    .distinct()
                                    .toList()),
                    (issued
                                    ? "run etcdctl cert renew on their files, or etcdctl cert issue after the expiry"
                                    : "get new ones from their CA")
                            + ", and let the clients reconnect with them; etcdctl clients shows their addresses"));
        }
        if (!ofOldSecret.isEmpty()) {
            problems.add(
                    new Problem(
                            false,
                            SECRET_CHECK,
                            member,
                            ofOldSecret.stream()
                                    .map(ShownCertificate::issuer)
                                    .distinct()
                                    .sorted()
                                    .map(this::usersOf)
                                    .collect(Collectors.joining("; ")),
                            "before you drop that secret, give them files of the other one from etcdctl cert issue, and let them reconnect; etcdctl clients shows their addresses"));
        }
        return problems;
    }

    /// The name in a certificate, and when it expires.
    public static String describe(ShownCertificate shown, Instant now) {
        return name(shown) + " " + expiry(shown, now);
    }

    static String expiry(ShownCertificate shown, Instant now) {
        Optional<CertificateExpiry> ca =
                shown.firstDue(now).filter(due -> due.position() != CertificateExpiry.Position.LEAF);
        Duration left = ca.map(due -> Duration.between(now, due.end())).orElse(shown.remaining(now));
        return (left.isNegative() ? "expired " + ClientText.time(left) + " ago" : "expires in " + ClientText.time(left))
                + ca.map(due -> " with its CA " + ClientText.printable(due.subject()))
                        .orElse("");
    }

    private String usersOf(String secret) {
        return "clients still use the cluster secret " + secret + ": "
                + ClientText.list(ofOldSecret.stream()
                        .filter(each -> each.issuer().equals(secret))
                        .map(CertificateFindings::name)
                        .distinct()
                        .toList());
    }

    private static String name(ShownCertificate shown) {
        return shown.name().isEmpty() ? "serial " + shown.serial() : ClientText.printable(shown.name());
    }

    private static List<String> namesakeKey(SeenClient client) {
        ShownCertificate shown = client.certificate();
        return shown == null ? List.of() : List.of(shown.name(), client.machine());
    }

    private static void addIf(boolean condition, ShownCertificate shown, List<ShownCertificate> list) {
        if (condition) {
            list.add(shown);
        }
    }

    private static List<ShownCertificate> byExpiry(List<ShownCertificate> certificates) {
        return certificates.stream()
                .distinct()
                .sorted(Comparator.comparingLong(ShownCertificate::expiresAt))
                .toList();
    }
}
