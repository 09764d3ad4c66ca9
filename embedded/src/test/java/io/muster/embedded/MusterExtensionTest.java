package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

class MusterExtensionTest {
    private static final Set<MusterMember> SHARED = new HashSet<>();
    private static final Set<MusterMember> OWN = new HashSet<>();

    @AfterAll
    static void allWereClosed() {
        assertEquals(
                List.of(),
                Stream.concat(SHARED.stream(), OWN.stream())
                        .filter(MusterMember::isRunning)
                        .toList());
    }

    @Nested
    @ExtendWith(MusterExtension.class)
    class OnAClass {
        @RepeatedTest(2)
        void testsShareACluster(MusterCluster cluster) {
            SHARED.add(cluster.leader());
            assertEquals(1, SHARED.size());
        }
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final MusterExtension muster =
                new MusterExtension(MusterCluster.builder().tls());

        @RepeatedTest(2)
        void eachTestHasItsOwn(MusterCluster cluster) {
            assertTrue(OWN.add(cluster.leader()));
            assertEquals("https", cluster.clientUrls().getFirst().getScheme());
        }
    }
}
