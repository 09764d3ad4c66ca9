package io.muster.keyspace.membership;

import java.util.Comparator;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// What a cluster stores about its clients, besides users and [Revocations]. Immutable.
///
/// @param limits requests per second, by the name of a user or certificate
/// @param issued the newest certificate of each name
/// @param reserved the v2 directories that are closed to application certificates
public record ClientRecord(
        PSortedMap<String, Integer> limits, PSortedMap<String, IssuedCertificate> issued, Reservations reserved) {
    /// Of limits, and of issued certificates.
    public static final int MAX_NAMES = 4096;

    public static final ClientRecord NONE = new ClientRecord(TreePMap.empty(), TreePMap.empty(), Reservations.NONE);

    /// A change that would exceed [#MAX_NAMES] has no effect.
    public ClientRecord apply(ClientChange change) {
        return switch (change) {
            case ClientChange.SetLimit(String name, int perSecond) ->
                new ClientRecord(perSecond == 0 ? limits.minus(name) : put(limits, name, perSecond), issued, reserved);
            case ClientChange.RecordIssue(String name, IssuedCertificate certificate) ->
                new ClientRecord(limits, put(roomFor(name, certificate), name, certificate), reserved);
            case ClientChange.Reserve reserve -> new ClientRecord(limits, issued, reserved.apply(reserve));
            case ClientChange.ReserveInitially reserve -> new ClientRecord(limits, issued, reserved.apply(reserve));
        };
    }

    // A full list drops the certificate that expired first.
    private PSortedMap<String, IssuedCertificate> roomFor(String name, IssuedCertificate added) {
        if (issued.size() < MAX_NAMES || issued.containsKey(name)) {
            return issued;
        }
        return issued.entrySet().stream()
                .filter(entry -> entry.getValue().expires().isBefore(added.issued()))
                .min(Comparator.comparing(entry -> entry.getValue().expires()))
                .map(entry -> issued.minus(entry.getKey()))
                .orElse(issued);
    }

    private static <V> PSortedMap<String, V> put(PSortedMap<String, V> map, String name, V value) {
        return map.size() < MAX_NAMES || map.containsKey(name) ? map.plus(name, value) : map;
    }
}
