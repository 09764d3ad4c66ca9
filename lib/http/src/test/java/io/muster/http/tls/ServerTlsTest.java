package io.muster.http.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.common.tls.SubjectNames;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class ServerTlsTest {
    @Test
    void theCommonNameIsFoundWhereverItStands() {
        assertEquals(Optional.of("ann"), commonName("O=etcd,CN=ann,C=DE"));
        assertEquals(Optional.of("ann"), commonName("C=DE+CN=ann,O=etcd"));
        assertEquals(Optional.empty(), commonName("O=etcd"));
        assertEquals(Optional.empty(), commonName(""));
    }

    @Test
    void theCommonNameIsTakenLiterally() {
        assertEquals(Optional.of("Doe, \"Ann\" #1"), commonName("CN=Doe\\, \\\"Ann\\\" #1"));
        assertEquals(Optional.of(" zoë "), commonName("CN=\\ zoë\\ "));
    }

    /// In a certificate the parts are in the reverse order of their text.
    @Test
    void theLastOfSeveralCommonNamesCounts() {
        assertEquals(Optional.of("last"), commonName("CN=last,CN=first"));
    }

    private static Optional<String> commonName(String subject) {
        return SubjectNames.commonName(new X500Principal(subject));
    }
}
