package io.muster.api.clients;

import io.muster.common.cluster.Feature;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.tls.DerivedCaName;
import io.muster.keyspace.Failure;
import io.muster.keyspace.membership.ClientChange;
import io.muster.keyspace.membership.ClientRecord;
import io.muster.keyspace.membership.IssuedCertificate;
import io.muster.member.MemberView;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Adds client certificates to the list of `etcdctl cert list`.
///
/// A certificate is valid without its entry, so a failure is only a result.
public record CertificateRecorder(MemberView member) {
    // A renewal waits for the entry, and must still respond within etcdctl's default timeout.
    private static final long TIMEOUT_SECONDS = 2;

    /// Why the cluster keeps no list, with the remedy; empty if it keeps one.
    public Optional<String> unavailable() {
        int version = member.cluster().version();
        return Feature.CLIENT_RECORD.isIn(version)
                ? Optional.empty()
                : Optional.of("the cluster has version " + version + ", and lists certificates from cluster version "
                        + Feature.CLIENT_RECORD.version()
                        + " on; upgrade and start all members, without --max-cluster-version");
    }

    /// The entry of a name, as this member has applied it.
    public Optional<IssuedCertificate> listed(String name) {
        return Optional.ofNullable(member.cluster().clients().issued().get(name));
    }

    /// Replaces the entry of the certificate's name. It blocks.
    ///
    /// @return why the list lacks the certificate; empty if it has it
    public Optional<String> record(X509Certificate certificate) {
        if (!(CertifiedClient.of(certificate).orElse(null) instanceof CertifiedClient.User user)) {
            return Optional.of("it is not a client certificate of a cluster secret");
        }
        var entry = new IssuedCertificate(
                DerivedCaName.of(certificate.getIssuerX500Principal())
                        .orElseThrow()
                        .fingerprint(),
                user.generation(),
                certificate.getNotBefore().toInstant().plus(DerivedCa.BACKDATING),
                certificate.getNotAfter().toInstant());
        return unavailable().or(() -> propose(new ClientChange.RecordIssue(user.name(), entry)));
    }

    private Optional<String> propose(ClientChange.RecordIssue change) {
        if (member.cluster().clients().apply(change).issued().containsKey(change.name())) {
            Optional<String> failure = member.change(change)
                    .thenApply(outcome ->
                            outcome instanceof Failure failed ? Optional.of(failed.cause()) : Optional.<String>empty())
                    .completeOnTimeout(
                            Optional.of("the cluster has not stored it in time"), TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(_ -> Optional.of("the member could not store it"))
                    .join();
            if (failure.isPresent() || listed(change.name()).isPresent()) {
                return failure;
            }
        }
        return Optional.of("the list is full, with " + ClientRecord.MAX_NAMES + " certificates that have not expired");
    }
}
