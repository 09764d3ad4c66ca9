package io.muster.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.access.User;
import io.muster.traffic.Sender;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The cache must give the verdicts of Go's bcrypt, whichever password it has seen first.
class PasswordsTest {
    private static final String P70 = "p".repeat(70);
    private static final String P71 = P70 + "p";
    private static final List<String> TRIED = List.of(
            P70, P71, P71 + "A", P71 + "B", P71 + "Ax", P71 + "\0", P70 + "é", P71 + "é", "a", "a\0", "a\0a", "a\0b");

    private final Passwords passwords = new Passwords(InstantSource.system(), 4);

    /// A hash from Go's bcrypt, and the passwords that it accepts there.
    record Recorded(String hash, List<String> accepted) {}

    static Stream<Recorded> recorded() {
        return Stream.of(
                new Recorded("$2a$04$VGahvTye8.zRu.6x8YlDOekpDMgUCVZKFWbPJEcte90n0dMBqWDSu", List.of(P70)),
                new Recorded("$2a$04$.n/sARBTHKuTTPsROFeT4upxovlEgi50MX7ykiGcA7/uBP2M8A84q", List.of(P71, P71 + "\0")),
                new Recorded(
                        "$2a$04$wYKF9Q0IGliluZvu28FFy.QJs0hNlJoA5pfypAMWrI/./cwqjV1d6", List.of(P71 + "A", P71 + "Ax")),
                new Recorded("$2a$04$YKf/tkdJbFbankP5y2Elwej9T85HeoFQKfCr/tKTfBsUhmxoK8puO", List.of(P70 + "é")),
                new Recorded("$2a$04$II4rEayHTmunxzZfw8bC/ezmzXKLSg4DrZyGA/11SVNLDnP.2qKk2", List.of("a", "a\0a")),
                new Recorded("$2a$04$avS0Zorwq8nxQJm6ejtdWugxHxNy1WPFZUD5VLM6/EtDnhHjgC97W", List.of("a\0")));
    }

    @AfterEach
    void close() {
        passwords.close();
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void verdictsDoNotDependOnEarlierLogins(Recorded go) {
        int users = 0;
        for (String hash :
                List.of(go.hash(), passwords.hash(go.accepted().getLast()).join())) {
            for (String tried : TRIED) {
                for (String right : go.accepted()) {
                    User user = new User("user" + users++, hash, List.of());
                    for (String password : List.of(tried, right, tried)) {
                        assertEquals(go.accepted().contains(password), fits(user, password), password);
                    }
                }
            }
        }
    }

    @Test
    void emptyPasswordCannotBeSpelledWithNulBytes() {
        User user = new User("ann", passwords.hash("").join(), List.of());
        assertFalse(fits(user, ""));
        assertFalse(fits(user, "\0"));
    }

    private boolean fits(User user, String password) {
        return passwords.fits(user, password, Sender.anonymous("127.0.0.1")).join();
    }
}
