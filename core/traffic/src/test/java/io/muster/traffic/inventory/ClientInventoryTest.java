package io.muster.traffic.inventory;

import static io.muster.traffic.inventory.Inventories.OLD;
import static io.muster.traffic.inventory.Inventories.anonymous;
import static io.muster.traffic.inventory.Inventories.list;
import static io.muster.traffic.inventory.Inventories.request;
import static io.muster.traffic.inventory.Inventories.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.secret.CertifiedClient;
import io.muster.traffic.Sender;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientInventoryTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration YEAR = Duration.ofDays(365);

    private final Inventories members = new Inventories();
    private final ClientInventory inventory = members.first;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheBusiestAndEachNameAmong100000Clients(boolean crowdHasCertificate) {
        request(inventory, members.issue(OLD, "nightly", YEAR, "10.0.0.1"), "/a");
        Sender pod = members.issue(OLD, "pod", YEAR, "");
        for (int i = 0; i < 100_000; i++) {
            String address = "fd00::" + i;
            Sender sender = crowdHasCertificate
                    ? with("pod", Objects.requireNonNull(pod.certificate()), address)
                    : anonymous(address);
            request(inventory, sender, "/pods/" + i).hold();
            // It arrives when the inventory is full of connected clients.
            if (i > 50_000 && i % 10 == 0) {
                request(inventory, anonymous("10.0.0.2"), "/flood/" + i);
            }
            if (i % 10_000 == 0) {
                members.pass(SECOND);
            }
            assertTrue(inventory.size() <= ClientInventory.CAPACITY);
        }

        ClusterClients report = members.merged(-1);
        assertEquals(100_002, inventory.size() + inventory.dropped());
        assertTrue(report.clients().stream().anyMatch(each -> each.name().equals("nightly")));
        assertEquals(
                List.of(4999L),
                report.clients().stream()
                        .filter(each -> each.address().equals("10.0.0.2"))
                        .map(SeenClient::requests)
                        .toList());
        assertFalse(report.complete());
        assertTrue(report.gaps().getFirst().contains("m1 has had more than 4096 clients"));
        assertEquals(crowdHasCertificate, inventory.lacksCertificates());
        assertTrue(ClientJson.write(report).length() < 3 << 20);

        members.pass(Duration.ofDays(9));
        assertTrue(inventory.isIncomplete(), "the dropped clients are still connected");
    }

    @Test
    void connectionKeepsItsClientForAnyTime() {
        var own = new TrackedConnection(inventory);
        own.openedBy(anonymous("10.0.0.1"));
        new TrackedConnection(inventory).client(new Sender("", "", List.of(), "10.0.0.2", "10.0.0.3", "", null), false);

        members.pass(YEAR);
        assertEquals(
                List.of("10.0.0.1 connected"),
                list(inventory, "m1").stream()
                        .map(each -> each.place() + " " + each.presence())
                        .toList());

        own.close();
        members.pass(Duration.ofHours(24));
        assertEquals("last seen 24 h ago", list(inventory, "m1").getFirst().presence());
        members.pass(Duration.ofHours(2));
        assertEquals(0, inventory.size());
        assertFalse(inventory.isIncomplete());
    }

    @Test
    void ratesAndPrefixesAddUpAcrossMembersAndFollowAChange() throws Exception {
        Sender busy = anonymous("10.0.0.1").as("busy");
        for (String directory : List.of("/earlier/", "/jobs/")) {
            for (int second = 0; second < 30; second++) {
                members.pass(SECOND);
                for (int i = 0; i < 1000; i++) {
                    request(members.first, busy, directory + i + "/state").sent(900);
                    request(members.second, busy, "/app/config/deep/er/" + i);
                }
                request(members.first, anonymous("10.0.0.2").as("calm"), "lock-" + second);
            }
        }

        ClusterClients report = ClientJson.read(ClientJson.write(members.merged(-1)), ClusterClients.class);
        SeenClient top = report.clients().getFirst();
        assertEquals(List.of("m1", "m2"), top.members());
        // The window is four whole seconds and the beginning of a fifth, into which the last requests fall.
        assertEquals(2500, top.requestsPerSecond());
        assertEquals(1_375_000, top.bytesPerSecond());
        assertEquals(
                List.of("/app/config/deep/", "/jobs/"),
                top.prefixes().stream().map(SeenClient.Prefix::prefix).sorted().toList());
        assertEquals(List.of("lock- 100%"), ClientRow.of(report, 2).getLast().prefixes());
    }

    @Test
    void floodFromManyAddressesIsOnTop() {
        for (int i = 0; i < 20; i++) {
            request(inventory, anonymous("10.0.1." + i).as("spread"), "/a");
            request(inventory, anonymous("10.0.0.1").as("single"), "/b");
            request(inventory, anonymous("10.0.1." + i).as("spread"), "/a");
        }

        assertEquals("spread", members.merged(-1).clients().getFirst().name());
    }

    @Test
    void runsOfEtcdctlShareOneRow() {
        for (int i = 0; i < 3; i++) {
            var holder = OLD.issue(new CertifiedClient.Holder(), members.now(), YEAR);
            request(inventory, with("root", holder.certificate(), "10.0.0.1"), "");
        }

        assertEquals(
                List.of(List.of("renews itself")),
                ClientRow.of(members.merged(-1), 9).stream()
                        .map(ClientRow::notes)
                        .toList());
    }

    @Test
    void namesAndKeysStayText() {
        request(inventory, new Sender("a\nb", "", List.of(), "10.0.0.1", "", "\033[2J", null), "/\u202e\u009b/x");

        ClientRow row = ClientRow.of(members.merged(-1), 1).getFirst();
        assertEquals("a\\u{a}b", row.name());
        assertEquals("\\u{1b}[2J via 10.0.0.1", row.address());
        assertEquals(List.of("/\\u{202e}\\u{9b}/ 100%"), row.prefixes());
        assertTrue(ClientJson.write(members.merged(-1)).matches("[ -~]+"));
    }
}
