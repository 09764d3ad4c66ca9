package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Durations;
import io.muster.common.flags.Flag;
import io.muster.common.os.Reason;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.LocalTls;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.HolderClient;
import io.muster.etcdctl.v3.Invocation;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.CertificateProtocol.CertificateName;
import io.muster.member.cluster.CertificateProtocol.IssueTerms;
import io.muster.member.cluster.CertificateProtocol.NewCertificate;
import io.muster.member.cluster.CertificateProtocol.Recorded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// `cert issue`. It signs locally, but a member must tell the name's generation.
final class CertIssue {

    private static final Flag OUT = Flag.text("out", "directory for the files; created if missing");
    private static final Flag TTL =
            Flag.text("ttl", "lifetime, from 1m to 3650d").withDefault("90d");
    private static final Flag PKCS12 = Flag.toggle(
            "pkcs12",
            "write ca.pem and client.p12 for a browser; asks for a password, or reads it from standard input");

    private static final Flag NO_CN = Flag.toggle(
            "no-cn", "keep the name out of the CN, as etcd's grpc-proxy requires; the certificate selects no user");

    static final List<Flag> FLAGS = List.of(OUT, TTL, PKCS12, NO_CN);

    private CertIssue() {}

    static ExitCode run(Invocation run) throws CommandFailure {
        CertificateName client = CertVerbs.name(run);
        String out = run.line().text(OUT);
        if (out.isEmpty()) {
            throw Invocation.usage("cert issue needs a directory for the files; give --out");
        }
        Duration lifetime = lifetime(run.line().text(TTL));
        boolean hasCn = !run.line().isSet(NO_CN);
        requireUnambiguous(new CertifiedClient.User(client.name(), 0, hasCn));
        HolderClient holder = HolderClient.open(run);
        String password = run.line().isSet(PKCS12) ? password(run) : null;
        IssueTerms terms = CertVerbs.post(holder, CertificateProtocol.TERMS, client, IssueTerms.class);
        if (!hasCn) {
            // Release 0.3.0 would accept the certificate after its revocation. Only later ones keep the list.
            var _ = CertList.fetch(holder, false, "--no-cn");
        }
        var secrets = IssuingSecrets.find(holder, terms.secrets());
        TlsIdentity identity = secrets.newestFirst()
                .issue(new CertifiedClient.User(client.name(), terms.generation(), hasCn), Instant.now(), lifetime);
        try (var directory = CertDirectory.open(Files.createDirectories(Path.of(out)))) {
            directory.requireFreeFor(client.name());
            directory.requireIssuerIn(secrets.known());
            if (password == null) {
                directory.write(identity);
            } else {
                directory.writePkcs12(identity, client.name(), password.toCharArray());
            }
        } catch (IOException | UnusableTls | GeneralSecurityException e) {
            throw CertVerbs.failure("cannot write to " + out + ": " + Reason.of(e) + "; choose another --out");
        }
        run.host()
                .out()
                .print("Issued a certificate for " + client.name() + " in " + out + ", valid until "
                        + identity.certificate().getNotAfter().toInstant() + "\n");
        record(holder, identity).ifPresent(obstacle -> run.host()
                .printError("Warning: the certificate is valid, but cert list may not show it until its renewal: "
                        + obstacle));
        secrets.warning().ifPresent(warning -> run.host().printError("Warning: " + warning));
        if (terms.controlsFleet()) {
            run.host()
                    .printError("Warning: " + client.name()
                            + " can run fleet units as root on every machine; to prevent that, run etcdctl reserved"
                            + " close, and use a name other than root that no v2 role grants fleet's keys");
        }
        return ExitCode.OK;
    }

    private static void requireUnambiguous(CertifiedClient.User user) throws CommandFailure {
        if (user.resemblesHolder()) {
            throw Invocation.usage("invalid name " + GoText.quote(user.name())
                    + "; members of release 0.3.0 would take it for a holder of the cluster secret, so choose another");
        }
        if (!user.hasCn() && user.name().equals(LocalTls.USER)) {
            throw Invocation.usage(
                    "a certificate with --no-cn selects no user, so it cannot be named root; choose another name");
        }
    }

    /// Returns why the cluster's list may lack the certificate.
    private static Optional<String> record(HolderClient holder, TlsIdentity identity) {
        try {
            var issued = new NewCertificate(Pem.text(identity.certificate()));
            return Optional.of(CertVerbs.post(holder, CertificateProtocol.RECORD, issued, Recorded.class)
                            .obstacle())
                    .filter(obstacle -> !obstacle.isEmpty());
        } catch (CommandFailure e) {
            return Optional.of(CertList.reason(e));
        }
    }

    private static Duration lifetime(String text) throws CommandFailure {
        return Durations.parse(text, Duration.ofDays(3650))
                .filter(given -> given.toMinutes() >= 1)
                .orElseThrow(() -> Invocation.usage(
                        "invalid --ttl " + GoText.quote(text) + "; use a duration from 1m to 3650d, such as 90d"));
    }

    // Programs disagree on the encoding of other characters.
    private static String password(Invocation run) throws CommandFailure {
        String password = run.host().secret("Password for " + CertDirectory.PKCS12_FILE + ": ");
        if (!password.matches("[ -~]+")) {
            throw Invocation.usage(
                    "--pkcs12 needs a password of printable ASCII characters; type it, or pass it on standard input");
        }
        return password;
    }
}
