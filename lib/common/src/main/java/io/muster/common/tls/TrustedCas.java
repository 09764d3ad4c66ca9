package io.muster.common.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Verifies certificate chains against trusted CAs. The JDK's PKIX implementation builds and validates the path.
///
/// The rules around it are Go's, so that the same certificates pass as in etcd. The key usage of the leaf is
/// ignored, its extended key usage must be allowed by every CA, and a trusted CA's own validity period and
/// constraints apply.
public record TrustedCas(Set<X509Certificate> certificates) {
    public static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String UNKNOWN_CA = "certificate signed by unknown authority";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final int KEY_CERT_SIGN = 5;
    private static final int IA5_STRING = 0x16;
    private static final Set<Integer> TEXT_NAMES = Set.of(SubjectNames.EMAIL, SubjectNames.HOST, SubjectNames.URI);

    /// Verifies a client's certificate.
    ///
    /// @param chain the leaf, then intermediate CAs in any order
    public void verifyClient(List<X509Certificate> chain) throws CertificateException {
        var _ = clientPath(chain);
    }

    /// Verifies a client's certificate, and returns it with only those of its intermediate CAs that lead to a trusted
    /// one. Anybody can have made the others.
    public List<X509Certificate> clientPath(List<X509Certificate> chain) throws CertificateException {
        return verify(chain, CLIENT_AUTH, List.of());
    }

    /// Also requires that the leaf is valid for the host that was dialed.
    public void verifyServer(List<X509Certificate> chain, String host) throws CertificateException {
        SubjectNames names = SubjectNames.of(chain.getFirst());
        List<String> commonName = List.of();
        if (names.hosts().isEmpty() && !names.match(host)) {
            // etcd built with an old Go takes the CN as the hostname of such a certificate.
            commonName = SubjectNames.commonName(chain.getFirst().getSubjectX500Principal()).stream()
                    .toList();
            names = new SubjectNames(commonName, names.addresses());
        }
        var _ = verify(chain, SERVER_AUTH, commonName);
        if (!names.match(host)) {
            throw new RefusedCertificate(
                    new TlsRefusal.WrongName(), "x509: certificate is valid for " + names + ", not " + host, null);
        }
    }

    /// @param otherHosts hostnames that name constraints must permit in addition to the leaf's SANs
    private List<X509Certificate> verify(List<X509Certificate> chain, String usage, List<String> otherHosts)
            throws CertificateException {
        X509Certificate leaf = chain.getFirst();
        if (certificates.contains(leaf)) {
            requireUsable(leaf, usage);
            return List.of(leaf);
        }
        // The dates of a stranger's certificate say nothing about the clocks of this cluster.
        if (certificates.stream().anyMatch(ca -> namesIssuer(chain, ca))) {
            requireUsable(leaf, usage);
        }
        List<X509Certificate> usable = new ArrayList<>();
        for (X509Certificate certificate : chain) {
            if (allows(certificate, usage)) {
                usable.add(certificate);
            }
        }
        CertificateException failure = null;
        for (X509Certificate ca : certificates) {
            if (namesIssuer(usable, ca)) {
                try {
                    requireSigner(ca, usage);
                    requirePermittedNames(ca, leaf, otherHosts);
                    return buildPath(usable, ca);
                } catch (CertificateException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        Optional<DerivedCaName> issuer = DerivedCaName.of(leaf.getIssuerX500Principal());
        throw new RefusedCertificate(
                new TlsRefusal.UnknownCa(issuer.isPresent()),
                UNKNOWN_CA
                        + issuer.map(name -> ": " + name.mismatch(certificates)).orElse(""),
                null);
    }

    private static boolean namesIssuer(List<X509Certificate> chain, X509Certificate ca) {
        return chain.stream().anyMatch(each -> each.getIssuerX500Principal().equals(ca.getSubjectX500Principal()));
    }

    /// Checks the validity period and the extended key usage.
    public static void requireUsable(X509Certificate certificate, String usage) throws CertificateException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        Instant now = Instant.now();
        if (now.isBefore(from) || now.isAfter(until)) {
            List<String> usages = Objects.requireNonNullElse(certificate.getExtendedKeyUsage(), List.of());
            boolean derived = usages.contains(SERVER_AUTH)
                    && DerivedCaName.of(certificate.getIssuerX500Principal()).isPresent();
            var dates = new TlsRefusal.OutsideValidity(from, until, now, derived);
            throw new RefusedCertificate(
                    dates,
                    "x509: certificate has expired or is not yet valid: " + certificate.getSubjectX500Principal()
                            + " is valid from " + from + " until " + until + "; " + dates.describe("this machine"),
                    null);
        }
        if (!allows(certificate, usage)) {
            throw new CertificateException("x509: certificate specifies an incompatible key usage: "
                    + certificate.getSubjectX500Principal() + " lacks the extended key usage "
                    + (usage.equals(SERVER_AUTH) ? "serverAuth" : "clientAuth"));
        }
    }

    private static boolean allows(X509Certificate certificate, String usage) throws CertificateException {
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
    }

    private static void requireSigner(X509Certificate ca, String usage) throws CertificateException {
        requireUsable(ca, usage);
        boolean[] keyUsage = ca.getKeyUsage();
        if ((ca.getVersion() >= 3 && ca.getBasicConstraints() < 0) || (keyUsage != null && !keyUsage[KEY_CERT_SIGN])) {
            throw new CertificateException(
                    "x509: certificate is not authorized to sign other certificates: " + ca.getSubjectX500Principal());
        }
    }

    private static void requirePermittedNames(X509Certificate ca, X509Certificate leaf, List<String> otherHosts)
            throws CertificateException {
        if (ca.getExtensionValue(NAME_CONSTRAINTS) == null) {
            return;
        }
        SubjectNames names = SubjectNames.of(leaf);
        List<List<?>> all = new ArrayList<>(Objects.requireNonNullElse(leaf.getSubjectAlternativeNames(), List.of()));
        otherHosts.forEach(host -> all.add(List.of(SubjectNames.HOST, host)));
        X509CertSelector permitting = new X509CertSelector();
        try {
            for (List<?> name : all) {
                if (name.getFirst() instanceof Integer type && TEXT_NAMES.contains(type)) {
                    byte[] text = ((String) name.get(1)).getBytes(StandardCharsets.US_ASCII);
                    permitting.addPathToName(type, Der.element(IA5_STRING, text));
                }
            }
            for (InetAddress address : names.addresses()) {
                permitting.addPathToName(SubjectNames.ADDRESS, Der.element(Der.OCTETS, address.getAddress()));
            }
        } catch (IOException e) {
            throw new CertificateException("x509: invalid subject alternative names", e);
        }
        if (!permitting.match(ca)) {
            throw new CertificateException(
                    "x509: a root or intermediate certificate is not authorized to sign for this name: "
                            + ca.getSubjectX500Principal() + " does not permit all names of "
                            + leaf.getSubjectX500Principal());
        }
    }

    private static List<X509Certificate> buildPath(List<X509Certificate> chain, X509Certificate ca)
            throws CertificateException {
        X509CertSelector leaf = new X509CertSelector();
        leaf.setCertificate(chain.getFirst());
        // By name and key, so that a renewed CA certificate with other key identifiers still matches.
        TrustAnchor anchor = new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null);
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(Set.of(anchor), leaf);
            parameters.setRevocationEnabled(false);
            parameters.setPolicyQualifiersRejected(false);
            parameters.setMaxPathLength(
                    ca.getVersion() < 3 ? chain.size() : Math.min(chain.size(), ca.getBasicConstraints()));
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            List<X509Certificate> path =
                    CertPathBuilder.getInstance("PKIX").build(parameters).getCertPath().getCertificates().stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            // The path is empty if the leaf has the name and key of the CA.
            return path.isEmpty() ? List.of(chain.getFirst()) : path;
        } catch (GeneralSecurityException e) {
            throw new RefusedCertificate(new TlsRefusal.UnknownCa(false), UNKNOWN_CA, e);
        }
    }
}
