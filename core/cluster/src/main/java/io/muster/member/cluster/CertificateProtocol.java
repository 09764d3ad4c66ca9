package io.muster.member.cluster;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.Rotation;
import io.muster.keyspace.membership.MemberInfo;
import java.util.List;
import java.util.Map;

/// The messages of `etcdctl cert`, as JSON on the client port of a member with a cluster secret. All routes but
/// [#RENEW] are for holders of the secret. All are linearizable, and return status 503 without a quorum.
public final class CertificateProtocol {

    /// Takes a [GenerationsQuery], and returns [Generations].
    public static final String GENERATIONS = "/muster/cert/generations";

    /// Takes a [CertificateName], changes nothing, and returns [IssueTerms].
    public static final String TERMS = "/muster/cert/terms";

    /// Takes a [CertificateName], revokes its certificates, and returns [Enforced].
    public static final String REVOKE = "/muster/cert/revoke";

    /// Takes a [CertificateName], and returns [Enforced] once the member has closed the connections of revoked clients.
    public static final String ENFORCE = "/muster/cert/enforce";

    /// Takes a [RenewalOrder] from the client whose certificate is to be renewed, and returns a [RenewedCertificate].
    public static final String RENEW = "/muster/cert/renew";

    /// The query parameter of [#RENEW] with a `RenewalProof`. It is required if a proxy's CA is not the client's.
    public static final String PROOF = "proof";

    /// Takes a [NewCertificate], adds it to the list, and returns [Recorded]. Release 0.3.0 lacks it.
    public static final String RECORD = "/muster/cert/record";

    /// Takes a [ListQuery], and returns a [CertificateList]. Release 0.3.0 lacks it.
    public static final String LIST = "/muster/cert/list";

    private CertificateProtocol() {}

    /// A client certificate in PEM.
    public record NewCertificate(String certificate) {}

    /// The result of [#RECORD].
    ///
    /// @param obstacle why the list lacks the certificate; empty if it has it
    public record Recorded(String obstacle) {}

    /// The request for [#LIST].
    ///
    /// @param inUse whether to ask all members for their clients' certificates, which waits for a silent member
    public record ListQuery(boolean inUse) {}

    /// What the cluster knows about its client certificates.
    ///
    /// @param gaps why further certificates may be missing, as printable text
    /// @param generations the current generation of each name that has been revoked
    /// @param secrets the fingerprints of the secrets that the member trusts
    /// @param now the member's time, in seconds since the epoch
    public record CertificateList(
            List<ListedCertificate> certificates,
            List<String> gaps,
            Map<String, Long> generations,
            List<String> secrets,
            long now) {}

    /// The latest certificate of a name. Times are in seconds since the epoch.
    ///
    /// @param secret the fingerprint of the secret that has issued it
    public record ListedCertificate(String name, String secret, long generation, long issued, long expires) {}

    /// A request without parameters.
    public record GenerationsQuery() {}

    /// The current generation of each name that has been revoked.
    public record Generations(Map<String, Long> generations) {}

    /// The name of client certificates.
    public record CertificateName(String name) {
        public CertificateName {
            if (!CertifiedClient.User.isName(name)) {
                throw new IllegalArgumentException("invalid name; " + CertifiedClient.User.NAME_RULE);
            }
        }
    }

    /// What a new certificate for a name needs.
    ///
    /// @param secrets the member's secrets
    /// @param controlsFleet whether fleet runs, and this client could write its keys
    public record IssueTerms(long generation, Rotation secrets, boolean controlsFleet) {}

    /// A member's confirmation that it serves no certificate of a name below this generation.
    public record Enforced(long memberId, long generation, List<MemberInfo> members) {}

    /// The new P-256 public key, as base64 of its X.509 encoding.
    public record RenewalOrder(String publicKey) {}

    /// The new certificate and the client CAs, in PEM.
    ///
    /// @param retiring whether a rotation is about to drop the certificate's CA
    public record RenewedCertificate(String certificate, List<String> cas, boolean retiring) {}
}
