package io.muster.bench.v3;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.SelfIssued;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// The cluster secret of `--secure`, and certificates from it, so that etcd has the same key type as Muster. All
/// clusters of a process share the secret, so that a client needs only a URL.
final class Credentials {
    private static final String PRIVATE = "rw-------";
    private static final SecretRing SECRET = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));

    static final TlsIdentity CLIENT = issueClient();

    private Credentials() {}

    /// Writes the secret below `folder`, and returns the flags of each member.
    static IntFunction<List<String>> forMuster(Path folder) throws IOException {
        Path secret = writeSecret(folder);
        // The default directory may hold the certificate of an installed member.
        return member ->
                List.of("--cluster-secret-file=" + secret, "--local-tls-dir=" + folder.resolve("local-tls" + member));
    }

    /// Writes a certificate for both ports below `folder`, and returns the flags for mutual TLS.
    static IntFunction<List<String>> forEtcd(Path folder) throws IOException {
        TlsIdentity member;
        try {
            // etcd's JSON gateway shows the server's certificate as a client, which only that of a peer port allows.
            member = SecretTls.ofPort(
                            new SecretSettings(writeSecret(folder), false), DerivedCa.Port.PEER, List.of("127.0.0.1"))
                    .identity();
        } catch (UnusableTls e) {
            throw new IOException(e.line(), e);
        }
        Path files = write(trustingBothCas(member), folder.resolve("member-tls"));
        List<String> flags = Stream.of("--", "--peer-")
                .flatMap(prefix -> Stream.of(
                        prefix + "cert-file=" + files.resolve(TlsIdentity.CERTIFICATE_FILE),
                        prefix + "key-file=" + files.resolve(TlsIdentity.KEY_FILE),
                        prefix + "trusted-ca-file=" + files.resolve(TlsIdentity.CA_FILE),
                        prefix + "client-cert-auth"))
                .toList();
        return _ -> flags;
    }

    /// Writes the client certificate below `folder`, and returns the flags of `kube-apiserver` that name it.
    static List<String> forApiServer(Path folder) throws IOException {
        Path files = write(CLIENT, folder.resolve("client-tls"));
        return List.of(
                "--etcd-certfile=" + files.resolve(TlsIdentity.CERTIFICATE_FILE),
                "--etcd-keyfile=" + files.resolve(TlsIdentity.KEY_FILE),
                "--etcd-cafile=" + files.resolve(TlsIdentity.CA_FILE));
    }

    private static TlsIdentity issueClient() {
        return trustingBothCas(SECRET.issue(new CertifiedClient.User("bench", 0), Instant.now(), SelfIssued.LIFETIME));
    }

    private static Path writeSecret(Path folder) throws IOException {
        Path file = Files.createDirectories(folder).resolve("cluster-secret");
        DurableFile.write(file, SECRET.reveal(), PRIVATE);
        return file;
    }

    private static Path write(TlsIdentity identity, Path folder) throws IOException {
        identity.writeTo(Files.createDirectories(folder), PRIVATE);
        return folder;
    }

    private static TlsIdentity trustingBothCas(TlsIdentity identity) {
        return new TlsIdentity(
                identity.certificate(),
                identity.key(),
                Stream.of(DerivedCa.Port.values())
                        .flatMap(port -> SECRET.trusted(port).stream())
                        .toList());
    }
}
