package io.muster.api.v2;

import io.muster.api.clients.CertificateRecorder;
import io.muster.api.clients.ClientSurvey;
import io.muster.api.clients.RequestTrail;
import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.common.admission.Audience;
import io.muster.common.cluster.Feature;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.RenewalProof;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.Pem;
import io.muster.http.server.Exchange;
import io.muster.http.tls.RequestCertificates;
import io.muster.keyspace.Failure;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.User;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.keyspace.membership.IssuedCertificate;
import io.muster.keyspace.membership.Revocations;
import io.muster.keyspace.reserved.MachineKeys;
import io.muster.keyspace.reserved.ReservedAccess;
import io.muster.member.MemberView;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.CertificateList;
import io.muster.member.cluster.CertificateProtocol.CertificateName;
import io.muster.member.cluster.CertificateProtocol.Enforced;
import io.muster.member.cluster.CertificateProtocol.Generations;
import io.muster.member.cluster.CertificateProtocol.GenerationsQuery;
import io.muster.member.cluster.CertificateProtocol.IssueTerms;
import io.muster.member.cluster.CertificateProtocol.ListQuery;
import io.muster.member.cluster.CertificateProtocol.ListedCertificate;
import io.muster.member.cluster.CertificateProtocol.NewCertificate;
import io.muster.member.cluster.CertificateProtocol.Recorded;
import io.muster.member.cluster.CertificateProtocol.RenewalOrder;
import io.muster.member.cluster.CertificateProtocol.RenewedCertificate;
import io.muster.traffic.inventory.ClusterClients;
import io.muster.traffic.inventory.SeenClient;
import io.muster.traffic.inventory.ShownCertificate;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import javax.crypto.KeyAgreement;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of [CertificateProtocol].
///
/// @param closeRevoked closes the connections of clients whose revocation this member has applied
record CertificateApi(MemberView member, SecretSettings secret, Runnable closeRevoked, ClientSurvey clients) {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateApi.class);
    private static final String COMMAND = "etcdctl cert";
    private static final String REISSUE = "; get a new one with etcdctl cert issue";

    void addTo(MessageRoutes routes) {
        Audience holders = Audience.SECRET_HOLDERS;
        routes.add(
                CertificateProtocol.GENERATIONS,
                holders,
                COMMAND,
                GenerationsQuery.class,
                (_, _) -> new Generations(current().generations()));
        routes.add(CertificateProtocol.TERMS, holders, COMMAND, CertificateName.class, (of, _) -> terms(of.name()));
        routes.add(CertificateProtocol.REVOKE, holders, COMMAND, CertificateName.class, (of, _) -> revoke(of.name()));
        routes.add(
                CertificateProtocol.ENFORCE,
                holders,
                COMMAND,
                CertificateName.class,
                (of, _) -> enforce(current().generation(of.name())));
        routes.add(CertificateProtocol.RECORD, holders, COMMAND, NewCertificate.class, this::record);
        routes.add(CertificateProtocol.LIST, holders, COMMAND, ListQuery.class, (query, _) -> list(query));
        routes.add(CertificateProtocol.RENEW, Audience.ANYONE, COMMAND, RenewalOrder.class, this::renew);
    }

    private Revocations current() throws Denial {
        if (member.keyspace().barrier().join().isPresent()) {
            throw new Denial(503, "it has no quorum; start the other members");
        }
        return member.cluster().revocations();
    }

    private IssueTerms terms(String name) throws Denial {
        long generation = current().generation(name);
        return new IssueTerms(generation, new RotationFile(secret.file()).state(), controlsFleet(name));
    }

    private boolean controlsFleet(String name) {
        Access access = member.access();
        Optional<User> user = access.user(name);
        ReservedAccess reserved = name.equals(User.ROOT)
                ? ReservedAccess.UNRESTRICTED
                : new ReservedAccess(member.reserved(), access, user);
        // Any client can choose to be a guest.
        return MachineKeys.ofFleet(member.survey()).stream()
                .map(MachineKeys::unitIn)
                .filter(unit -> reserved.barsWrite(unit, false).isEmpty())
                .anyMatch(unit -> !access.enabled()
                        || access.allowsGuest(unit.path(), true)
                        || user.filter(known -> access.allows(known, unit.path(), true, false))
                                .isPresent());
    }

    private Recorded record(NewCertificate issued, Exchange exchange) throws Denial {
        try {
            X509Certificate certificate = Pem.certificate(issued.certificate().getBytes(StandardCharsets.UTF_8));
            CertifiedClient.displayName(certificate)
                    .ifPresent(name -> RequestTrail.of(exchange.request()).detail("name", name));
            return new Recorded(
                    new CertificateRecorder(member).record(certificate).orElse(""));
        } catch (CertificateException _) {
            throw new Denial(400, "the certificate is malformed; use etcdctl cert issue");
        }
    }

    private CertificateList list(ListQuery query) throws Denial {
        Revocations revocations = current();
        Optional<String> unavailable = new CertificateRecorder(member).unavailable();
        if (unavailable.isPresent()) {
            throw new Denial(409, unavailable.get());
        }
        Map<String, IssuedCertificate> recorded = member.cluster().clients().issued();
        Map<String, ListedCertificate> latest = new HashMap<>();
        recorded.forEach((name, each) -> latest.put(
                name,
                new ListedCertificate(
                        name,
                        each.issuer(),
                        each.generation(),
                        each.issued().getEpochSecond(),
                        each.expires().getEpochSecond())));
        List<String> gaps = new ArrayList<>(query.inUse() ? addInUse(latest) : List.of());
        if (recorded.size() >= ClientRecord.MAX_NAMES) {
            gaps.add("the list has reached its limit of " + ClientRecord.MAX_NAMES
                    + " names, so further ones may be missing; a new name replaces an expired one");
        }
        return new CertificateList(
                List.copyOf(latest.values()),
                gaps,
                revocations.generations(),
                secret.file().current().fingerprints(),
                secret.clock().instant().getEpochSecond());
    }

    /// Adds the certificates that the record lacks, such as those from release 0.3.0, if a client has shown them.
    ///
    /// @return why some may still be missing
    private List<String> addInUse(Map<String, ListedCertificate> latest) {
        ClusterClients seen = clients.cluster().join();
        List<String> trusted = secret.file().current().fingerprints();
        // After an aborted rotation, an earlier certificate works and the latest does not.
        Comparator<ListedCertificate> relevance = Comparator.comparingLong(ListedCertificate::generation)
                .thenComparing(each -> trusted.contains(each.secret()))
                .thenComparingLong(ListedCertificate::issued);
        for (SeenClient client : seen.clients()) {
            ShownCertificate shown = client.certificate();
            if (shown != null
                    && shown.kind() == ShownCertificate.Kind.ISSUED
                    && !shown.name().isEmpty()) {
                latest.merge(
                        shown.name(),
                        new ListedCertificate(
                                shown.name(), shown.issuer(), shown.generation(), shown.issuedAt(), shown.expiresAt()),
                        BinaryOperator.maxBy(relevance));
            }
        }
        return seen.gaps();
    }

    private Enforced revoke(String name) throws Denial {
        long before = current().generation(name);
        int version = member.cluster().version();
        if (!Feature.REVOCATION.isIn(version)) {
            throw new Denial(
                    409,
                    "revocation needs cluster version " + Feature.REVOCATION.version() + ", but the cluster has "
                            + version + "; upgrade and start all members, without --max-cluster-version");
        }
        if (member.revokeCertificates(name).join() instanceof Failure failure) {
            throw new Denial(503, failure.cause());
        }
        long generation = member.cluster().revocations().generation(name);
        if (generation == before) {
            throw new Denial(
                    409,
                    "the cluster has reached its limit of " + Revocations.MAX_NAMES
                            + " revoked names; invalidate all certificates with etcdctl secret rotate");
        }
        LOG.info("revoked the client certificates of {}", name);
        return enforce(generation);
    }

    private Enforced enforce(long applied) {
        closeRevoked.run();
        return new Enforced(member.id(), applied, member.members());
    }

    private RenewedCertificate renew(RenewalOrder order, Exchange exchange) throws Denial {
        X509Certificate shown = RequestCertificates.of(exchange.request()).orElse(null);
        if (shown == null || !(CertifiedClient.of(shown).orElse(null) instanceof CertifiedClient.User user)) {
            throw new Denial(
                    403,
                    "only a certificate from etcdctl cert issue can be renewed; present it at an https URL of a member");
        }
        PublicKey key = publicKey(order.publicKey());
        // Read once, so that a concurrent revocation also covers the new certificate.
        long generation = current().generation(user.name());
        String subject = "the certificate of " + user.name();
        if (user.generation() < generation) {
            throw new Denial(403, subject + " is revoked" + REISSUE);
        }
        // A connection can outlast its certificate.
        Instant now = secret.clock().instant();
        Instant from = shown.getNotBefore().toInstant();
        Instant until = shown.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(until)) {
            throw new Denial(403, subject + " is valid only from " + from + " to " + until + REISSUE);
        }
        // With another CA, a thief of the old secret could keep access after a rotation.
        SecretRing ring = secret.file().current();
        DerivedCa ca = ring.cas(DerivedCa.Port.CLIENT).stream()
                .filter(each -> each.isIssuerOf(shown))
                .findFirst()
                .orElseThrow(() -> new Denial(403, subject + " comes from a former cluster secret" + REISSUE));
        Optional<String> doubt = doubt(exchange.request(), ca);
        if (doubt.isPresent() && !RenewalProof.isValid(proof(exchange), shown, key)) {
            throw new Denial(
                    403,
                    subject + doubt.get() + ", and the request does not prove the current key; upgrade etcdctl, or"
                            + " renew at the URL of a member");
        }
        Duration lifetime = Duration.between(from, until).minus(DerivedCa.BACKDATING);
        X509Certificate renewed =
                ca.issue(new CertifiedClient.User(user.name(), generation, user.hasCn()), key, now, lifetime);
        LOG.info("renewed {} until {}", subject, renewed.getNotAfter().toInstant());
        Rotation rotation = new RotationFile(secret.file()).state();
        recordRenewal(user.name(), renewed, ca, rotation);
        return new RenewedCertificate(
                Pem.text(renewed),
                ring.trusted(DerivedCa.Port.CLIENT).stream().map(Pem::text).toList(),
                rotation.underWay() && rotation.from().equals(ca.fingerprint()));
    }

    /// Why the handshake does not prove that the sender has the certificate's key; empty if it does.
    private static Optional<String> doubt(Request request, DerivedCa ca) {
        if (RequestCertificates.isShared(request)) {
            return Optional.of(" is shown by a proxy for all its clients");
        }
        // Certificates are public, so a proxy may only vouch for one that it could have issued itself.
        return RequestCertificates.ofConnection(request).filter(ca::isIssuerOf).isPresent()
                ? Optional.empty()
                : Optional.of(" and the proxy come from different cluster secrets");
    }

    // An instance that still renews with the old secret must not hide its name's certificate from the new one.
    private void recordRenewal(String name, X509Certificate renewed, DerivedCa ca, Rotation rotation) {
        var recorder = new CertificateRecorder(member);
        boolean replaced = recorder.listed(name)
                .map(IssuedCertificate::issuer)
                .filter(issuer -> !issuer.equals(ca.fingerprint())
                        && rotation.fingerprints().contains(issuer))
                // In a rotation by hand, the order of the lines does not tell which secret is new.
                .filter(issuer -> !rotation.underWay() || issuer.equals(rotation.to()))
                .isPresent();
        if (!replaced && recorder.unavailable().isEmpty()) {
            recorder.record(renewed)
                    .ifPresent(
                            obstacle -> LOG.warn("etcdctl cert list may lack the renewal of {}: {}", name, obstacle));
        }
    }

    private static String proof(Exchange exchange) {
        return Objects.requireNonNullElse(
                Request.extractQueryParameters(exchange.request()).getValue(CertificateProtocol.PROOF), "");
    }

    private static PublicKey publicKey(String base64) throws Denial {
        try {
            KeyFactory factory = KeyFactory.getInstance("EC");
            var given = (ECPublicKey) factory.generatePublic(
                    new X509EncodedKeySpec(Base64.getDecoder().decode(base64)));
            // Rebuilt from the point, so that the CA signs no other bytes of the client's choice.
            var probe = (ECPrivateKey) CertificateTemplate.newKeys().getPrivate();
            PublicKey key = factory.generatePublic(new ECPublicKeySpec(given.getW(), probe.getParams()));
            // A key agreement checks that the point is on the curve.
            KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
            agreement.init(probe);
            agreement.doPhase(key, true);
            return key;
        } catch (GeneralSecurityException | RuntimeException _) {
            throw new Denial(400, "the public key is not a valid P-256 key; use etcdctl cert renew");
        }
    }
}
