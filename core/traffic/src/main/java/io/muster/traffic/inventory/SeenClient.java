package io.muster.traffic.inventory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client: one name with one certificate at one address.
///
/// @param name the user, or else the certificate's name; empty for an anonymous client
/// @param via the address of its proxy; empty for none
/// @param machine the same for clients on one machine, even if they use a loopback address
/// @param rejected whether its certificate is revoked, or from a cluster secret that has been dropped
/// @param connected whether it has a connection or a call open
/// @param idleMillis the time since its last request
/// @param absentMillis the time since it was last connected
/// @param members the names of those that have seen it
/// @param claimedBy the name of a proxy that only claims its certificate, or else that proxy's address; empty if the
///     certificate is proven
public record SeenClient(
        String name,
        String address,
        String via,
        String machine,
        @Nullable ShownCertificate certificate,
        boolean rejected,
        boolean connected,
        int watches,
        long idleMillis,
        long absentMillis,
        long requests,
        double requestsPerSecond,
        double bytesPerSecond,
        List<Prefix> prefixes,
        List<String> members,
        String claimedBy) {
    private static final double BYTES_PER_REQUEST = 16 << 10;

    /// The start of keys, with its share of the client's recent requests for keys, from 0 to 1.
    public record Prefix(String prefix, double share) {}

    /// One figure for the work that requests and bytes cause.
    static double load(double requests, double bytes) {
        return requests + bytes / BYTES_PER_REQUEST;
    }

    double load() {
        return load(requestsPerSecond, bytesPerSecond);
    }

    /// Equal for the same client at different members.
    List<String> identity() {
        return certificate == null
                ? List.of(name, address, via, machine)
                : List.of(name, address, via, machine, certificate.issuer(), certificate.serial(), claimedBy);
    }

    /// Its certificate, if the operator has to replace that in time.
    @Nullable
    ShownCertificate maintained() {
        return rejected || certificate == null || certificate.kind() == ShownCertificate.Kind.AUTOMATIC
                ? null
                : certificate;
    }

    /// Whether it has disconnected, and one of these has since used a certificate of the same name on its machine.
    /// A claim never replaces a proven certificate.
    boolean hasMoved(List<SeenClient> others, Predicate<ShownCertificate> suitable) {
        ShownCertificate own = certificate;
        return own != null
                && !connected
                && others.stream().anyMatch(other -> {
                    ShownCertificate next = other.maintained();
                    return next != null
                            && next.name().equals(own.name())
                            && next.holder().equals(own.holder())
                            && other.machine.equals(machine)
                            && (!other.claimed() || claimed())
                            && other.idleMillis <= idleMillis
                            && suitable.test(next);
                });
    }

    boolean claimed() {
        return !claimedBy.isEmpty();
    }

    String place() {
        return ClientText.printable(via.isEmpty() ? address : address + " via " + via);
    }

    String presence() {
        return connected ? "connected" : "last seen " + ClientText.time(Duration.ofMillis(absentMillis)) + " ago";
    }

    /// Adds what another member has seen of the same client.
    SeenClient plus(SeenClient other) {
        double rate = requestsPerSecond + other.requestsPerSecond;
        double part = rate > 0 ? requestsPerSecond / rate : (requests + 1.0) / (requests + other.requests + 2);
        // A member that has seen no key must not dilute the shares.
        double own = other.prefixes.isEmpty() ? 1 : prefixes.isEmpty() ? 0 : part;
        Map<String, Double> shares = new TreeMap<>();
        prefixes.forEach(each -> shares.merge(each.prefix, each.share * own, Double::sum));
        other.prefixes.forEach(each -> shares.merge(each.prefix, each.share * (1 - own), Double::sum));
        return new SeenClient(
                name,
                address,
                via,
                machine,
                idleMillis <= other.idleMillis ? certificate : other.certificate,
                rejected && other.rejected,
                connected || other.connected,
                watches + other.watches,
                Math.min(idleMillis, other.idleMillis),
                Math.min(absentMillis, other.absentMillis),
                requests + other.requests,
                rate,
                bytesPerSecond + other.bytesPerSecond,
                BusyPrefixes.largest(shares.entrySet().stream()
                        .filter(each -> each.getValue() >= 0.01)
                        .map(each -> new Prefix(each.getKey(), each.getValue()))
                        .toList()),
                Stream.concat(members.stream(), other.members.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                claimedBy);
    }
}
