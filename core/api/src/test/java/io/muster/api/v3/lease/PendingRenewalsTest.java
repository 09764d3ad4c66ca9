package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingRenewalsTest {
    private RaftStatus status = new RaftStatus(MemberRole.FOLLOWER, 0, 0, 0);
    private final PendingRenewals renewals = new PendingRenewals(() -> status);

    @Test
    void keepaliveThatIsLostWithItsLeaderGoesToTheNextOne() {
        List<CompletableFuture<String>> proposals = new ArrayList<>();
        follow(2, 1);
        CompletableFuture<String> renewal = renewals.propose(() -> {
            proposals.add(new CompletableFuture<>());
            return proposals.getLast();
        });

        follow(2, 1);
        follow(3, 0);
        assertEquals(1, proposals.size());
        follow(3, 2);
        assertEquals(2, proposals.size());
        proposals.getLast().complete("renewed");
        assertEquals("renewed", renewal.getNow("pending"));

        follow(4, 1);
        assertEquals(2, proposals.size());
    }

    private void follow(long term, long leader) {
        status = new RaftStatus(MemberRole.FOLLOWER, term, 0, leader);
        renewals.tick();
    }
}
