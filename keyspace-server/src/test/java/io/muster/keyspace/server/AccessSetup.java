package io.muster.keyspace.server;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.Servers.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

/// The TLS flags of a member and its proxy, and the certificates of their clients, for each way to secure a cluster.
final class AccessSetup implements AutoCloseable {
    enum Kind {
        PLAIN,
        /// A dual cluster with `--trusted-ca-file`, where certificates are optional.
        CA_ALONE,
        OWN_CA,
        SECRET
    }

    final Kind kind;
    final SecureServers secure;
    final Place member;
    final Place proxy;

    private final Path root;
    private final TestAuthority ca = new TestAuthority("ca");

    AccessSetup(Kind kind, Path root) throws IOException, UnusableTls {
        this.kind = kind;
        this.root = root;
        this.secure = new SecureServers(root);
        this.member = kind == Kind.PLAIN ? secure.servers.place("m") : secure.place("m");
        this.proxy = kind == Kind.PLAIN ? secure.servers.place("proxy") : secure.place("proxy");
        ca.write(root.resolve("ca.crt"));
        // The name tempts a member to take the proxy's clients for root.
        ca.issue("root", "EC").write(root.resolve("node.crt"), root.resolve("node.key"), true);
    }

    String[] flags(Place place, String... more) {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add(SecureServers.initialCluster(member));
        for (String prefix :
                kind == Kind.OWN_CA || kind == Kind.CA_ALONE ? List.of("--", "--peer-") : List.<String>of()) {
            flags.add(prefix + "cert-file=" + root.resolve("node.crt"));
            flags.add(prefix + "key-file=" + root.resolve("node.key"));
            flags.add(prefix + "trusted-ca-file=" + root.resolve("ca.crt"));
            if (kind == Kind.OWN_CA) {
                flags.add(prefix + "client-cert-auth");
            }
        }
        String[] all = flags.toArray(String[]::new);
        return kind == Kind.SECRET ? secure.flags(place, all) : all;
    }

    SSLContext withoutCertificate() throws GeneralSecurityException, UnusableTls {
        return kind == Kind.PLAIN
                ? SSLContext.getDefault()
                : new TlsFiles(null, null, root.resolve("ca.crt")).context();
    }

    /// @param inCn false for a certificate that shows the name elsewhere
    SSLContext certificate(String name, boolean inCn) throws IOException, UnusableTls {
        if (kind == Kind.SECRET) {
            return secure.issue(new CertifiedClient.User(name, 0, inCn)).context(_ -> {});
        }
        var names = new GeneralNames(new GeneralName[] {
            new GeneralName(GeneralName.dNSName, name), new GeneralName(GeneralName.iPAddress, "127.0.0.1")
        });
        Path certificate = root.resolve(name + inCn + ".crt");
        Path key = root.resolve(name + inCn + ".key");
        ca.issue(inCn ? name : "", "EC", Extension.create(Extension.subjectAlternativeName, true, names))
                .write(certificate, key, true);
        return new TlsFiles(certificate, key, root.resolve("ca.crt")).context();
    }

    /// A certificate of the own CA as a proxy claims it.
    String claim(String name) throws GeneralSecurityException {
        return claim(ca, name);
    }

    static String claim(TestAuthority issuer, String name) throws GeneralSecurityException {
        return Base64.getEncoder()
                .encodeToString(issuer.issue(name, "EC").certificate().getEncoded());
    }

    @Override
    public void close() {
        secure.close();
    }
}
