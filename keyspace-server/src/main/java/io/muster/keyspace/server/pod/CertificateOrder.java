package io.muster.keyspace.server.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsIdentity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// An application's certificate that the chart's values request. It does no I/O and reads no clock.
///
/// @param secret the name of the Secret that holds it
/// @param afterRevocation the latest generation of the name that the operator has acknowledged
record CertificateOrder(String name, String secret, Duration lifetime, long afterRevocation) {
    private static final String CA = "ca.crt";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final int DEFAULT_DAYS = 365;
    private static final int MAX_DAYS = 3650;

    sealed interface Plan {
        record Keep() implements Plan {}

        record Write(Map<String, String> values) implements Plan {
            /// Omits the key.
            @Override
            public String toString() {
                return values.keySet().toString();
            }
        }

        record Refuse(String problem, String remedy) implements Plan {}
    }

    /// Reads the value `tls.certificates` as JSON.
    static List<CertificateOrder> parse(String json) throws IOException {
        List<CertificateOrder> orders = new ArrayList<>();
        for (JsonNode order : new ObjectMapper().readTree(json)) {
            String name = order.path("name").asText();
            String secret = order.path("secret").asText();
            int days = order.path("days").asInt(DEFAULT_DAYS);
            if (!CertifiedClient.User.isName(name)
                    || !secret.matches("[a-z0-9][a-z0-9.-]*")
                    || days < 1
                    || days > MAX_DAYS) {
                throw new IOException("the StatefulSet requests the invalid certificate " + order);
            }
            orders.add(new CertificateOrder(
                    name,
                    secret,
                    Duration.ofDays(days),
                    order.path("afterRevocation").asLong()));
        }
        return orders;
    }

    /// @param generation the name's current one; 0 if it was never revoked
    Plan plan(Optional<KubernetesSecret> stored, SecretRing ring, long generation, Instant now) {
        if (stored.isPresent() && !stored.get().own()) {
            return new Plan.Refuse(
                    "the Secret " + secret + " was not created by this cluster, so it gets no certificate for " + name,
                    "delete it, or name another Secret in tls.certificates");
        }
        var user = new CertifiedClient.User(name, generation);
        if (user.resemblesHolder()) {
            return new Plan.Refuse(
                    "members of release 0.3.0 would take the name " + name + " for a holder of the cluster secret",
                    "choose another name in tls.certificates");
        }
        // Whoever has stolen the certificate may still be able to read the Secret.
        if (generation > afterRevocation) {
            return new Plan.Refuse(
                    "the name " + name + " is revoked, so the Secret " + secret + " gets no new certificate",
                    "remove it from tls.certificates, or add afterRevocation: \"" + generation
                            + "\" there to issue it again");
        }
        if (stored.isPresent() && isCurrent(stored.get(), ring, user, now)) {
            return new Plan.Keep();
        }
        // The first secret signs. In a rotation, it is the only one that all members trust already.
        TlsIdentity identity = ring.issue(user, now, lifetime);
        return new Plan.Write(Map.of(
                CA, identity.cas().stream().map(Pem::text).collect(Collectors.joining()),
                CERTIFICATE, Pem.text(identity.certificate()),
                KEY, Pem.text(identity.key())));
    }

    /// The certificate in the values of a Secret.
    static X509Certificate certificateIn(Map<String, String> values) throws CertificateException {
        return Pem.certificate(values.getOrDefault(CERTIFICATE, "").getBytes(StandardCharsets.UTF_8));
    }

    private boolean isCurrent(KubernetesSecret stored, SecretRing ring, CertifiedClient.User user, Instant now) {
        try {
            X509Certificate certificate = certificateIn(stored.values());
            List<X509Certificate> trusted = ring.trusted(DerivedCa.Port.CLIENT);
            certificate.verify(trusted.getFirst().getPublicKey());
            Collection<? extends Certificate> cas = CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(stored.value(CA).getBytes(StandardCharsets.UTF_8)));
            Instant from = certificate.getNotBefore().toInstant();
            Instant issued = from.plus(DerivedCa.BACKDATING);
            // An application that reads its files only at startup has two thirds of the lifetime to restart.
            return !now.isBefore(from)
                    && now.isBefore(issued.plus(lifetime.dividedBy(3)))
                    && certificate.getNotAfter().toInstant().equals(issued.plus(lifetime))
                    && CertifiedClient.of(certificate).equals(Optional.of(user))
                    && !stored.value(KEY).isEmpty()
                    && keysOf(cas).equals(keysOf(trusted));
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    // Each member's copy of a CA differs in its other bytes.
    private static List<PublicKey> keysOf(Collection<? extends Certificate> cas) {
        return cas.stream().map(Certificate::getPublicKey).toList();
    }
}
