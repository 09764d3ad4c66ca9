package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.os.Reason;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.RenewalProof;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.TrustedCas;
import io.muster.common.tls.UnusableTls;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Options;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.RenewalOrder;
import io.muster.member.cluster.CertificateProtocol.RenewedCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/// `cert renew`. The new private key never leaves this machine.
final class CertRenewal {

    private CertRenewal() {}

    static ExitCode run(Invocation run) throws CommandFailure {
        run.expect(1, 1, "cert renew takes one argument, the directory that cert issue wrote");
        Path path = Path.of(run.words().getFirst());
        String failure = "cannot renew the certificate in " + path + ": ";
        V3Options options = V3Options.presenting(TlsIdentity.filesIn(path), run);
        try (var directory = CertDirectory.open(path)) {
            X509Certificate old = directory.certificate();
            if (!(CertifiedClient.of(old).orElse(null) instanceof CertifiedClient.User user)) {
                throw CertVerbs.failure(failure + "it does not come from a cluster secret; renew it with its own CA");
            }
            Instant end = old.getNotAfter().toInstant();
            if (Instant.now().isAfter(end)) {
                throw CertVerbs.failure(failure + "it expired at " + end + "; get a new one with etcdctl cert issue");
            }
            KeyPair keys = CertificateTemplate.newKeys();
            String proof = RenewalProof.sign(old, directory.key(), keys.getPublic());
            RenewedCertificate response = order(options, keys.getPublic(), proof, failure);
            TlsIdentity renewed = identity(response, keys);
            directory.write(renewed);
            run.host()
                    .out()
                    .print("Renewed the certificate of " + user.name() + " in " + path + ", valid until "
                            + renewed.certificate().getNotAfter().toInstant() + "\n");
            if (response.retiring()) {
                run.host()
                        .printError("Warning: it comes from the old cluster secret, and ends with the current rotation;"
                                + " replace it with etcdctl cert issue");
            }
            return ExitCode.OK;
        } catch (IOException | UnusableTls e) {
            throw CertVerbs.failure(
                    failure + Reason.of(e) + "; name a directory of cert issue that this user can write");
        } catch (CertificateException e) {
            throw CertVerbs.failure(failure + "the response is unusable: " + Reason.of(e) + "; check --endpoints");
        } catch (GeneralSecurityException e) {
            throw CertVerbs.failure(
                    failure + "its key cannot sign: " + Reason.of(e) + "; get a new one with etcdctl cert issue");
        }
    }

    private static RenewedCertificate order(V3Options options, PublicKey key, String proof, String failure)
            throws CommandFailure {
        var order = new RenewalOrder(Base64.getEncoder().encodeToString(key.getEncoded()));
        String target = CertificateProtocol.RENEW + "?" + CertificateProtocol.PROOF + "=" + proof;
        List<String> errors = new ArrayList<>();
        for (String url : options.endpoints()) {
            try {
                return CertVerbs.post(options, url, target, order, RenewedCertificate.class);
            } catch (IOException e) {
                errors.add(url + ": " + Reason.of(e));
            }
        }
        String advice = errors.stream().allMatch(error -> error.endsWith(CertVerbs.READ_ONLY))
                ? ""
                : "\nCheck --endpoints and the quorum. After a revocation or a rotation, use etcdctl cert issue.";
        throw CertVerbs.failure(failure + String.join("; ", errors) + advice);
    }

    private static TlsIdentity identity(RenewedCertificate response, KeyPair keys) throws CertificateException {
        X509Certificate certificate = Pem.certificate(response.certificate().getBytes(StandardCharsets.UTF_8));
        if (!Arrays.equals(
                certificate.getPublicKey().getEncoded(), keys.getPublic().getEncoded())) {
            throw new CertificateException("it certifies another key");
        }
        List<X509Certificate> cas = new ArrayList<>();
        for (String ca : response.cas()) {
            cas.add(Pem.certificate(ca.getBytes(StandardCharsets.UTF_8)));
        }
        // A member with a wrong clock must not replace a certificate that works.
        new TrustedCas(Set.copyOf(cas)).verifyClient(List.of(certificate));
        return new TlsIdentity(certificate, keys.getPrivate(), cas);
    }
}
