package io.muster.keyspace.server;

import io.muster.common.tls.CertificateExpiry;
import io.muster.common.tls.CertificateExpiry.Position;
import io.muster.common.tls.TlsFiles.Validity;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The expiry of the certificates and CAs in a server's files, for its conditions, metrics and log. Thread-safe.
final class ServerCertificates {
    private static final String CERTIFICATE = "cert-file";
    private static final String CAS = "trusted-ca-file";
    private static final String PEER = "peer-";
    private static final String PEER_CLIENT = "peer-client-cert-file";

    /// The flags that name the files.
    static final List<String> CHECKS = List.of(CERTIFICATE, CAS, PEER + CERTIFICATE, PEER + CAS, PEER_CLIENT);

    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificates.class);

    private final ServerTlsSetup tls;
    private final String member;
    private volatile Supplier<List<CertificateExpiry>> clientCas = List::of;

    // Guarded by this. Null until the first look, whose conditions the start logs.
    private @Nullable List<Problem> logged;

    /// @param member its ID in hexadecimal; empty for a proxy
    ServerCertificates(ServerTlsSetup tls, String member) {
        this.tls = tls;
        this.member = member;
    }

    /// Adds the trusted CAs on which the clients depend.
    void include(Supplier<List<CertificateExpiry>> cas) {
        clientCas = cas;
    }

    /// The first expiry in each file, in seconds since 1970, by the flag that names it.
    Map<String, Long> ends() {
        Map<String, Long> ends = new TreeMap<>();
        inUse().forEach((flag, all) -> all.forEach(each -> ends.merge(flag, each.expiresAt(), Math::min)));
        return ends;
    }

    /// One condition for each file with a certificate that is due. Logs those that are new.
    List<Problem> conditions() {
        Instant now = Instant.now();
        List<Problem> found = new ArrayList<>();
        inUse().forEach((flag, all) -> all.stream()
                .filter(each -> each.isDue(now))
                .min(Comparator.comparingLong(CertificateExpiry::expiresAt))
                .ifPresent(due -> found.add(problem(flag, due, now))));
        log(found);
        return found;
    }

    private synchronized void log(List<Problem> found) {
        for (Problem each : found) {
            if (logged != null && !logged.contains(each)) {
                LOG.warn("{}", each.line());
            }
        }
        logged = found;
    }

    private Problem problem(String flag, CertificateExpiry due, Instant now) {
        boolean expired = due.end().isBefore(now);
        String subject = due.subject().replaceAll("\\p{C}", "?");
        String remedy = due.position() == Position.TRUSTED
                ? "add its successor to the file of --" + flag + ", and replace the certificates that it has signed"
                : "renew it and overwrite the file of --" + flag;
        return new Problem(
                expired,
                flag,
                member,
                "--" + flag + " has a certificate that " + (expired ? "expired" : "expires") + " at " + due.end()
                        + (subject.isEmpty() ? "" : (due.position() == Position.LEAF ? ": " : ": the CA ") + subject),
                remedy + "; the server reloads the file without a restart");
    }

    private Map<String, List<CertificateExpiry>> inUse() {
        Map<String, List<CertificateExpiry>> byFlag = new TreeMap<>();
        validity(tls.clients()).ifPresent(files -> put("", files, clientCas.get(), byFlag));
        Optional<Validity> dialing = tls.toPeers().validity();
        // A proxy may have no peer port.
        validity(tls.peers()).or(() -> dialing.filter(_ -> member.isEmpty())).ifPresent(files -> {
            List<CertificateExpiry> asClient = dialing.filter(
                            other -> !other.chain().equals(files.chain()))
                    .map(other -> other.chain().expiries(files.trusted()))
                    .orElse(List.of());
            byFlag.put(PEER_CLIENT, select(asClient, false));
            put(PEER, files, select(asClient, true), byFlag);
        });
        return byFlag;
    }

    private static void put(
            String prefix,
            Validity files,
            List<CertificateExpiry> others,
            Map<String, List<CertificateExpiry>> byFlag) {
        List<CertificateExpiry> own = files.chain().expiries(files.trusted());
        List<CertificateExpiry> cas =
                Stream.concat(select(own, true).stream(), others.stream()).toList();
        byFlag.put(prefix + CERTIFICATE, select(own, false));
        byFlag.put(
                prefix + CAS,
                cas.isEmpty() ? files.chain().lastOf(files.trusted()).stream().toList() : cas);
    }

    private static List<CertificateExpiry> select(List<CertificateExpiry> chain, boolean trusted) {
        return chain.stream()
                .filter(each -> (each.position() == Position.TRUSTED) == trusted)
                .toList();
    }

    private static Optional<Validity> validity(@Nullable ServerTls port) {
        return Optional.ofNullable(port).flatMap(ServerTls::validity);
    }
}
