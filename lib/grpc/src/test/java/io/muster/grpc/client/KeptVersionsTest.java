package io.muster.grpc.client;

import static io.muster.grpc.client.KeptVersions.LIMIT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.grpc.v3.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeptVersionsTest {
    // Other keys take the revisions in between.
    private static final long REVISIONS_PER_VERSION = 7;

    @Test
    void onlyVersionsThatAreNotCompactedCount() {
        assertFalse(areTooMany(LIMIT, 0));
        assertTrue(areTooMany(LIMIT + 100, 0));
        assertTrue(areTooMany(3 * LIMIT, 2 * LIMIT), "an etcd that was compacted only once");
        assertFalse(areTooMany(3 * LIMIT, 2 * LIMIT + 1));
    }

    private static boolean areTooMany(long version, long oldestKept) {
        return KeptVersions.areTooMany(revision -> {
                    long then = revision == 0 ? version : revision / REVISIONS_PER_VERSION;
                    return CompletableFuture.completedFuture(Optional.of(KeyValue.newBuilder()
                                    .setVersion(then)
                                    .setCreateRevision(REVISIONS_PER_VERSION)
                                    .setModRevision(then * REVISIONS_PER_VERSION)
                                    .build())
                            .filter(_ -> then >= oldestKept));
                })
                .join();
    }
}
