package io.muster.member.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.consensus.Group;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.member.NoPeers;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeepAliveRelayTest {
    private static final V3Command KEEPALIVE = V3Command.newBuilder()
            .setLease(LeaseCommand.newBuilder()
                    .setKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(7)))
            .build();
    private static final V3Log.LeaseExtender EXTENDS = (_, then) ->
            then.accept(LeaseKeepAliveResponse.newBuilder().setID(7).setTTL(10).build());
    private static final V3Log.LeaseExtender DECLINES = (_, _) -> {};

    private final List<CompletableFuture<Result<Message>>> proposals = new ArrayList<>();
    private long nanos;

    @Test
    void aFastDiskStoresEveryKeepalive() {
        var result = relay(false, EXTENDS).renew(KEEPALIVE);

        assertEquals(1, proposals.size());
        assertFalse(result.isDone());
    }

    @Test
    void aSlowDiskIsLeftToTheWrites() {
        KeepAliveRelay relay = relay(true, EXTENDS);

        assertTrue(relay.renew(KEEPALIVE).isDone());
        tickASecondLater(relay, EXTENDS);

        assertEquals(List.of(), proposals);
    }

    @Test
    void aKeepaliveThatNoTimerTakesIsProposedOnce() {
        KeepAliveRelay relay = relay(true, DECLINES);
        var result = relay.renew(KEEPALIVE);

        tickASecondLater(relay, DECLINES);
        tickASecondLater(relay, DECLINES);

        assertEquals(1, proposals.size());
        proposals.getFirst().complete(V3Error.LEASE_NOT_FOUND.result());
        assertEquals(V3Error.LEASE_NOT_FOUND.result(), result.getNow(V3Error.TIMEOUT.result()));
    }

    private void tickASecondLater(KeepAliveRelay relay, V3Log.LeaseExtender timers) {
        nanos += Duration.ofSeconds(1).toNanos();
        relay.tick(timers);
    }

    private KeepAliveRelay relay(boolean slowDisk, V3Log.LeaseExtender timers) {
        KeepAliveRelay relay = new KeepAliveRelay(
                1,
                new NoPeers(),
                () -> new Group(Set.of(1L), Set.of(1L), 0, false),
                () -> Duration.ZERO,
                () -> slowDisk,
                _ -> {
                    proposals.add(new CompletableFuture<>());
                    return proposals.getLast();
                },
                () -> nanos);
        relay.tick(timers);
        return relay;
    }
}
