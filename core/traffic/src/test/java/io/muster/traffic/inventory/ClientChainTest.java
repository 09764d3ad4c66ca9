package io.muster.traffic.inventory;

import static io.muster.traffic.inventory.Inventories.START;
import static io.muster.traffic.inventory.Inventories.list;
import static io.muster.traffic.inventory.Inventories.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.common.tls.ChainDates;
import io.muster.common.tls.DatedCertificate;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.traffic.Sender;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Clients with a CA of the operator's own: their chains, and the claims of proxies.
class ClientChainTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final String DUE = "client certificates in use are due: ";

    private final Inventories members = new Inventories();
    private final DatedCertificate root = DatedCertificate.root("root", START, YEAR.multipliedBy(10));
    private final DatedCertificate edge = root.leaf("edge", START, YEAR);

    @Test
    void intermediateWarnsUntilTheClientSendsALaterOne() {
        DatedCertificate brief = root.intermediate("team", START, DAY);
        DatedCertificate app = brief.leaf("app", START, YEAR);
        request(members.first, direct("app", app, brief), "");
        assertEquals(List.of(DUE + "app expires in 24 h with its CA CN=team"), warnings());

        request(members.first, direct("app", app, DatedCertificate.root("team", brief.keys(), START, YEAR)), "");
        assertEquals(List.of(), warnings());
    }

    @Test
    void trustedCaIsReportedOnlyForItsClientsAndFollowsTheFile() {
        DatedCertificate brief = DatedCertificate.root("brief", START, DAY);
        request(members.first, direct("edge", edge), "");
        assertEquals(List.of(), dueCas(root, brief));

        request(members.first, direct("app", brief.leaf("app", START, YEAR)), "");
        assertEquals(List.of("CN=brief"), dueCas(root, brief));
        assertEquals(List.of(), dueCas(root, brief, DatedCertificate.root("brief", brief.keys(), START, YEAR)));
    }

    @Test
    void claimsGetMarkedRowsAndTheProxyKeepsItsOwn() {
        DatedCertificate billing = root.leaf("billing", START.minus(YEAR), YEAR.plus(DAY));
        var connection = new TrackedConnection(members.first);
        var _ = connection.client(claimed("billing", billing), false);
        var _ = connection.client(
                claimed("shop", root.leaf("shop", START, YEAR)).as("ann"), false);

        List<ClientRow> rows = ClientRow.of(members.merged(-1), 9);
        assertEquals(
                List.of(
                        "edge, 10.0.0.9, true, []",
                        "ann, 10.0.0.1 via 10.0.0.9, false, [claimed by the proxy edge, certificate of shop]",
                        "billing (claimed), 10.0.0.1 via 10.0.0.9, false, [claimed by the proxy edge, expires in 24 h]"),
                rows.stream()
                        .map(row -> row.name() + ", " + row.address() + ", " + row.connected() + ", " + row.notes())
                        .toList());
        assertEquals("CN=root", rows.getLast().issuer());
        assertEquals(
                billing.certificate().getSerialNumber().toString(16),
                rows.getLast().serial());
        assertEquals(List.of(DUE + "billing expires in 24 h"), warnings());

        connection.close();
        assertEquals(
                0,
                list(members.first, "m1").stream().filter(SeenClient::connected).count());
    }

    @Test
    void claimDoesNotEndTheWarningOfAProvenCertificate() {
        request(members.first, direct("app", root.leaf("app", START.minus(YEAR), YEAR.plus(DAY))), "");
        request(members.first, claimed("app", root.leaf("app", START, YEAR)), "");

        assertEquals(List.of(DUE + "app expires in 24 h"), warnings());
    }

    @Test
    void certificateThatOnlyShowsTheSameNameEndsNoWarning() {
        request(members.first, direct("localhost", root.withoutCn("billing", START.minus(YEAR), YEAR.plus(DAY))), "");
        request(members.first, direct("localhost", root.withoutCn("search", START, YEAR)), "");
        assertEquals(List.of(DUE + "localhost expires in 24 h"), warnings());

        request(members.first, direct("localhost", root.withoutCn("billing", START, YEAR)), "");
        assertEquals(List.of(), warnings());
    }

    @Test
    void reportOfAnEarlierReleaseIsRead() throws IOException {
        request(members.first, direct("edge", edge), "");
        String json = ClientJson.write(members.merged(-1));
        String earlier = json.replace(",\"cas\":[]", "")
                .replace(",\"claimedBy\":\"\"", "")
                .replace(",\"holder\":\"\"", "");

        assertNotEquals(json, earlier);
        assertEquals(members.merged(-1), ClientJson.read(earlier, ClusterClients.class));
    }

    private static Sender direct(String name, DatedCertificate... chain) {
        return new Sender(
                "", name, Stream.of(chain).map(DatedCertificate::certificate).toList(), "10.0.0.1", "", "", null);
    }

    private Sender claimed(String name, DatedCertificate leaf) {
        var claim = new Sender.Claim(name, List.of(leaf.certificate()));
        return new Sender("", "edge", List.of(edge.certificate()), "10.0.0.9", "", "10.0.0.1", claim);
    }

    private List<String> warnings() {
        return findings(root).problems("1", START).stream()
                .map(Problem::problem)
                .toList();
    }

    private List<String> dueCas(DatedCertificate... trusted) {
        return findings(trusted).trustedCas().stream()
                .filter(ca -> ca.isDue(START))
                .map(ca -> ca.subject())
                .toList();
    }

    private CertificateFindings findings(DatedCertificate... trusted) {
        var links = ChainDates.links(
                Stream.of(trusted).map(DatedCertificate::certificate).toList());
        return CertificateFindings.of(
                members.first.list(_ -> true, "m1", "", links, _ -> false), List.of(), List.of(), START);
    }
}
