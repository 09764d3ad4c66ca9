package io.muster.traffic.inventory;

import io.muster.common.tls.ChainDates;
import io.muster.traffic.Sender;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The clients of one member, up to [#CAPACITY]. Thread-safe.
///
/// When it is full, it drops an eighth of them. It keeps the busiest, then one client for each name and CA, then
/// those with a certificate, and then those that are present.
public final class ClientInventory {
    public static final int CAPACITY = 4096;

    /// How long an absent client is remembered. That covers a daily job.
    public static final Duration RETENTION = Duration.ofHours(25);

    private static final int BUSIEST = CAPACITY / 16;

    private final LongSupplier nanoTime;
    private final Map<Identity, TrackedClient> clients = new ConcurrentHashMap<>();
    private final AtomicLong dropped = new AtomicLong();
    private final Loss anyLoss = new Loss();
    private final Loss certificateLoss = new Loss();

    /// @param cas a hash of the CAs that come with the certificate, which may be renewed without it
    private record Identity(
            String name,
            String address,
            String via,
            @Nullable X500Principal issuer,
            @Nullable BigInteger serial,
            int cas,
            String claimedBy) {}

    // The values must not change during a sort.
    private record Ranked(Identity identity, TrackedClient client, double load, long requests, long absentNanos) {}

    // A dropped client is missing for as long as it would have been listed.
    private final class Loss {
        final AtomicInteger present = new AtomicInteger();
        volatile @Nullable Long at;

        void note(int change) {
            at = now();
            present.addAndGet(change);
        }

        boolean matters() {
            Long last = at;
            return present.get() > 0 || (last != null && now() - last < RETENTION.toNanos());
        }
    }

    public ClientInventory(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Finds or adds a client. Use a [TrackedConnection] for requests.
    public TrackedClient client(Sender sender) {
        Sender.Claim claim = sender.claim();
        if (claim == null) {
            return client(sender, "");
        }
        String proxy = sender.certificateName();
        // A user that the proxy's own certificate has selected says nothing about its client.
        String user = sender.user().equals(proxy) ? "" : sender.user();
        return client(
                new Sender(
                        user,
                        claim.name(),
                        claim.chain(),
                        sender.address(),
                        sender.proxy(),
                        sender.forwardedFor(),
                        null),
                proxy.isEmpty() ? sender.address() : ClientText.shorten(proxy));
    }

    /// The proxy that has made a sender's claim.
    TrackedClient claimant(Sender sender) {
        return client(new Sender("", sender.certificateName(), sender.chain(), sender.address(), "", "", null));
    }

    private TrackedClient client(Sender sender, String claimedBy) {
        X509Certificate certificate = sender.certificate();
        // Each run of etcdctl issues itself another certificate.
        boolean automatic = certificate != null && ShownCertificate.isAutomatic(sender, certificate);
        boolean claimed = !sender.forwardedFor().isEmpty();
        var identity = new Identity(
                ClientText.shorten(sender.name()),
                claimed ? sender.forwardedFor() : sender.address(),
                claimed ? sender.address() : sender.proxy(),
                certificate == null ? null : certificate.getIssuerX500Principal(),
                certificate == null || automatic ? null : certificate.getSerialNumber(),
                certificate == null
                        ? 0
                        : sender.chain().subList(1, sender.chain().size()).hashCode(),
                claimedBy);
        TrackedClient known = clients.get(identity);
        if (known == null) {
            return add(identity, certificate == null ? null : ShownCertificate.of(sender, certificate), sender.chain());
        }
        ShownCertificate shown = known.certificate;
        if (certificate != null
                && shown != null
                && automatic
                && shown.expiresAt() < certificate.getNotAfter().toInstant().getEpochSecond()) {
            known.certificate = ShownCertificate.of(sender, certificate);
        }
        return known;
    }

    /// Advances the rates, and forgets absent clients. Call once a second.
    public void tick() {
        long now = now();
        clients.forEach((identity, client) -> {
            client.tick(now);
            if (client.absentNanos(now) > RETENTION.toNanos() && clients.remove(identity, client) && client.drop()) {
                lose(client, 1);
            }
        });
    }

    /// The clients whose certificate, or lack of one, passes a filter.
    ///
    /// @param member the name of this member
    /// @param host this member's host, for clients that use a loopback address
    /// @param trusted the CAs that the member trusts
    /// @param rejected whether the member no longer accepts a certificate
    public List<SeenClient> list(
            Predicate<@Nullable ShownCertificate> wanted,
            String member,
            String host,
            List<ChainDates.Link> trusted,
            Predicate<ShownCertificate> rejected) {
        long now = now();
        List<SeenClient> seen = new ArrayList<>();
        for (TrackedClient client : clients.values()) {
            ShownCertificate shown = client.certificate;
            if (wanted.test(shown)) {
                seen.add(client.seen(
                        now, member, machine(client, host), trusted, shown != null && rejected.test(shown)));
            }
        }
        return seen;
    }

    public int size() {
        return clients.size();
    }

    /// How many clients it has dropped for lack of room.
    public long dropped() {
        return dropped.get();
    }

    /// Whether a client is missing.
    public boolean isIncomplete() {
        return anyLoss.matters();
    }

    /// Whether a client is missing whose certificate the operator has to replace.
    public boolean lacksCertificates() {
        return certificateLoss.matters();
    }

    long now() {
        return nanoTime.getAsLong();
    }

    /// Notes a sign of a dropped client.
    ///
    /// @param present the change in the number of dropped clients that are present
    void lose(TrackedClient client, int present) {
        anyLoss.note(present);
        ShownCertificate shown = client.certificate;
        if (shown != null && shown.kind() != ShownCertificate.Kind.AUTOMATIC) {
            certificateLoss.note(present);
        }
    }

    private static String machine(TrackedClient client, String host) {
        for (String address : List.of(client.address, client.via, host)) {
            if (!address.isEmpty() && !ClientText.isLoopback(address)) {
                return address;
            }
        }
        return client.address;
    }

    private synchronized TrackedClient add(
            Identity identity, @Nullable ShownCertificate certificate, List<X509Certificate> chain) {
        if (clients.size() >= CAPACITY) {
            makeRoom();
        }
        return clients.computeIfAbsent(identity, _ -> {
            boolean external = certificate != null && certificate.kind() == ShownCertificate.Kind.EXTERNAL;
            var client = new TrackedClient(
                    this,
                    identity.name,
                    identity.address,
                    identity.via,
                    identity.claimedBy,
                    external ? ChainDates.of(chain) : null);
            client.certificate = certificate;
            return client;
        });
    }

    private void makeRoom() {
        long now = now();
        List<Ranked> all = new ArrayList<>();
        clients.forEach((identity, client) ->
                all.add(new Ranked(identity, client, client.recentLoad(), client.requests(), client.absentNanos(now))));
        all.sort(Comparator.comparingDouble(each -> -each.load));
        List<Ranked> rest = all.subList(Math.min(BUSIEST, all.size()), all.size());
        rest.sort(Comparator.comparing((Ranked each) -> each.identity.serial == null)
                .thenComparing(each -> each.absentNanos > 0)
                .thenComparingLong(each -> -each.requests)
                .thenComparingLong(Ranked::absentNanos));
        Set<Identity> names = new HashSet<>();
        List<Ranked> order = new ArrayList<>();
        List<Ranked> namesakes = new ArrayList<>();
        for (Ranked each : rest) {
            boolean first = names.add(new Identity(each.identity.name, "", "", each.identity.issuer, null, 0, ""));
            (first ? order : namesakes).add(each);
        }
        order.addAll(namesakes);
        for (Ranked each : order.subList(Math.max(0, order.size() - CAPACITY / 8), order.size())) {
            if (clients.remove(each.identity, each.client)) {
                dropped.incrementAndGet();
                lose(each.client, each.client.drop() ? 1 : 0);
            }
        }
    }
}
