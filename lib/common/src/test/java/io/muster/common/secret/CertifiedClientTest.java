package io.muster.common.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient.User;
import io.muster.common.tls.SubjectNames;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CertifiedClientTest {
    private static final List<String> LIKE_HOLDER =
            List.of("root\uff0cOU=muster-secret-holder", "ROOT\ufe50ou\uff1dMuster-Secret-Holder");

    private final SecretRing ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));

    @Test
    void everyNameStaysItselfAndOnlyACnSelectsAUser() {
        List<String> others = List.of(
                "root,OU=muster-secret-holder",
                "root+OU=muster-proxy",
                "muster-proxy",
                "x,CN=root",
                "Root",
                "\uff52oot",
                "root\u00a0",
                "a  b",
                "#0c04726f6f74",
                "\\72oot",
                "root\\",
                "\"root\"",
                "e\u0301",
                "\u00e9",
                "\ud83d\ude00");
        for (List<String> names : List.of(LIKE_HOLDER, others)) {
            for (String name : names) {
                for (boolean hasCn : List.of(true, false)) {
                    var user = new User(name, 7, hasCn);
                    X509Certificate certificate = issue(user);
                    assertEquals(Optional.of(user), CertifiedClient.of(certificate));
                    assertEquals(Optional.of(name), CertifiedClient.displayName(certificate));
                    assertEquals(
                            hasCn ? Optional.of(name) : Optional.empty(),
                            SubjectNames.commonName(certificate.getSubjectX500Principal()));
                }
            }
        }
    }

    @Test
    void holdersAndProxiesKeepTheirRoles() {
        for (CertifiedClient client : List.of(new CertifiedClient.Holder(), new CertifiedClient.Proxy())) {
            assertEquals(Optional.of(client), CertifiedClient.of(issue(client)));
        }
    }

    @Test
    void nameThatAnOldMemberMistakesForAHolderIsAUser() {
        for (String name : LIKE_HOLDER) {
            var user = new User(name, 0);
            X509Certificate certificate = issue(user);
            assertTrue(user.resemblesHolder(), name);
            // The JDK takes the subjects for equal only once both have been hashed, as in a handshake.
            assertEquals(
                    new CertifiedClient.Holder().subject().hashCode(),
                    certificate.getSubjectX500Principal().hashCode());
            assertEquals(Optional.of(user), CertifiedClient.of(certificate));
        }
        assertFalse(new User("root", 0).resemblesHolder());
    }

    private X509Certificate issue(CertifiedClient client) {
        return ring.issue(client, Instant.now(), Duration.ofDays(1)).certificate();
    }
}
