package io.muster.traffic.inventory;

import static io.muster.traffic.inventory.Inventories.NEW;
import static io.muster.traffic.inventory.Inventories.OLD;
import static io.muster.traffic.inventory.Inventories.fingerprint;
import static io.muster.traffic.inventory.Inventories.list;
import static io.muster.traffic.inventory.Inventories.request;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.common.secret.SecretRing;
import io.muster.keyspace.membership.IssuedCertificate;
import io.muster.keyspace.membership.Revocations;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.traffic.inventory.MemberClients.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which certificates count as in use, for the warning of an expiry and for a rotation.
class CertificateUseTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration LIFETIME = Duration.ofDays(90);

    private final Inventories members = new Inventories();

    @ParameterizedTest
    @CsvSource({"PT1M, PT15S, 15 s", "P90D, PT540H, 22 days", "P3650D, P30D, 30 days"})
    void warningScalesWithTheLifetime(Duration lifetime, Duration ahead, String text) {
        request(members.first, members.issue(OLD, "app", lifetime, "10.0.0.1"), "")
                .hold();

        members.pass(lifetime.minus(ahead).minusSeconds(1));
        assertEquals(List.of(), warnings());
        members.pass(Duration.ofSeconds(1));
        assertEquals(List.of("client certificates in use are due: app expires in " + text), warnings());
    }

    @Test
    void warningEndsOnceTheSameMachineHasMovedToALaterCertificateAtAnyMember() {
        TrackedClient old = request(members.first, members.issue(OLD, "app", LIFETIME, "10.0.0.1"), "");
        old.hold();
        members.pass(Duration.ofDays(89));
        old.release();
        request(members.second, members.issue(OLD, "app", LIFETIME, "10.0.0.2"), "");
        request(members.second, members.issue(OLD, "other", LIFETIME, "10.0.0.1"), "");
        assertEquals(1, warnings().size());

        request(members.second, members.issue(OLD, "app", LIFETIME, "10.0.0.1"), "");
        assertEquals(List.of(), warnings());

        members.pass(HOUR);
        old.request("", 1, key -> key);
        assertEquals(1, warnings().size(), "a second program still has the old one");
    }

    @Test
    void certificateOfLocalProgramsNeedsNoAttention() {
        // Together with the backdating, these are the dates that servers choose.
        request(members.first, members.issue(OLD, "root", Duration.ofDays(36), "127.0.0.1"), "")
                .hold();
        members.pass(Duration.ofDays(35));
        assertEquals(List.of(), warnings());
        assertEquals(List.of(), cutOff(Map.of(), -1));

        request(members.first, members.issue(OLD, "root", Duration.ofDays(30), "127.0.0.1"), "");
        assertEquals(List.of("root at 127.0.0.1, last seen 0 s ago"), cutOff(Map.of(), -1));
    }

    @Test
    void rotationNamesEachMachineThatHasNotMoved() {
        for (String address : List.of("10.0.0.1", "10.0.0.2")) {
            request(members.first, members.issue(OLD, "app", LIFETIME, address), "");
        }
        request(members.first, members.issue(OLD, "app", LIFETIME, "10.0.0.3"), "")
                .hold();
        request(members.first, members.issue(OLD, "expired", Duration.ofMinutes(1), "10.0.0.1"), "");
        members.pass(HOUR);
        for (String address : List.of("10.0.0.1", "10.0.0.3")) {
            request(members.second, members.issue(NEW, "app", LIFETIME, address), "");
        }

        assertEquals(
                List.of("app at 10.0.0.2, last seen 60 min ago", "app at 10.0.0.3, connected"),
                cutOff(Map.of("app", issued(NEW)), -1).stream().sorted().toList());
    }

    @Test
    void rotationNamesIssuedCertificatesThatNoMemberHasSeen() {
        Map<String, IssuedCertificate> issued = Map.of(
                "weekly", issued(OLD),
                "revoked", issued(OLD),
                "reissued", issued(NEW),
                "moved", issued(NEW));
        request(members.first, members.issue(NEW, "moved", LIFETIME, "10.0.0.1"), "");

        String weekly = "weekly, whose newest certificate is from this secret";
        assertEquals(List.of(weekly), cutOff(issued, -1));
        assertEquals(
                List.of("reissued, which no member has seen with its newest certificate since a restart", weekly),
                cutOff(issued, 1000));
        members.pass(LIFETIME);
        assertEquals(List.of(), cutOff(issued, 1000));
    }

    @Test
    void rotationCannotTellForAMemberWithoutAReport() {
        ClusterClients seen = ClusterClients.merge(
                List.of(
                        MemberClients.missing("a", Reply.EARLIER_RELEASE),
                        MemberClients.missing("b", Reply.NO_RESPONSE)),
                Map.of(),
                "",
                members.now());

        assertEquals(
                List.of(
                        "member a runs an earlier release, which does not report its clients",
                        "member b did not respond, so its clients are missing"),
                CutOff.of(fingerprint(OLD), seen, Map.of(), Revocations.NONE).unknown());
    }

    private IssuedCertificate issued(SecretRing ring) {
        return new IssuedCertificate(
                fingerprint(ring), 0, members.now(), members.now().plus(LIFETIME));
    }

    private List<String> cutOff(Map<String, IssuedCertificate> issued, long restartedMillis) {
        Revocations revocations = Revocations.NONE.revoke("revoked", members.now());
        return CutOff.of(fingerprint(OLD), members.merged(restartedMillis), issued, revocations)
                .clients();
    }

    private List<String> warnings() {
        return CertificateFindings.of(list(members.first, "m1"), list(members.second, "m2"), List.of(), members.now())
                .problems("1", members.now())
                .stream()
                .map(Problem::problem)
                .toList();
    }
}
