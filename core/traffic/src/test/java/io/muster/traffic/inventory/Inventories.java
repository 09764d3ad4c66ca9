package io.muster.traffic.inventory;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretRing;
import io.muster.traffic.Sender;
import io.muster.traffic.inventory.MemberClients.Coverage;
import io.muster.traffic.inventory.MemberClients.Reply;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// The inventories of two members on one simulated clock, and certificates of two secrets.
final class Inventories {
    static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    static final SecretRing OLD = ring();
    static final SecretRing NEW = ring();

    private final AtomicLong nanos = new AtomicLong();

    final ClientInventory first = new ClientInventory(nanos::get);
    final ClientInventory second = new ClientInventory(nanos::get);

    static String fingerprint(SecretRing ring) {
        return ring.fingerprints().getFirst();
    }

    static Sender anonymous(String address) {
        return Sender.anonymous(address);
    }

    static Sender with(String name, X509Certificate certificate, String address) {
        return new Sender("", name, List.of(certificate), address, "", "", null);
    }

    static TrackedClient request(ClientInventory inventory, Sender sender, String key) {
        TrackedClient client = inventory.client(sender);
        client.request(key, 100, text -> text);
        return client;
    }

    static List<SeenClient> list(ClientInventory inventory, String member) {
        return inventory.list(_ -> true, member, "10.9.9.9", List.of(), _ -> false);
    }

    Sender issue(SecretRing ring, String name, Duration lifetime, String address) {
        return with(
                name,
                ring.issue(new CertifiedClient.User(name, 0), now(), lifetime).certificate(),
                address);
    }

    Instant now() {
        return START.plusNanos(nanos.get());
    }

    void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        first.tick();
        second.tick();
    }

    /// @param restartedMillis that of the first member
    ClusterClients merged(long restartedMillis) {
        return ClusterClients.merge(
                List.of(report(first, "m1", restartedMillis), report(second, "m2", -1)), Map.of(), "", now());
    }

    private static MemberClients report(ClientInventory inventory, String name, long restartedMillis) {
        return new MemberClients(
                new Coverage(
                        name, Reply.REPORTED, restartedMillis, inventory.isIncomplete(), inventory.lacksCertificates()),
                list(inventory, name));
    }

    private static SecretRing ring() {
        return new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
    }
}
