package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Call;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One connection takes all the reads, streams and watches that it can get from a member with a heap of 256 MB.
/// Another connection keeps reading, watching and renewing its lease.
@Tag("load")
class GreedyClientIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final RangeRequest READ =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    private static final WatchRequest WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(READ.getKey()))
            .build();

    @Test
    void anotherClientHasNoErrorAndKeepsItsLease(@TempDir Path directory) throws Exception {
        List<String> server = List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster member = StaticCluster.start(WorkloadCluster.command(server), directory, 1);
                V3Channel greedy = V3Channel.plain(member.clientUrl(0), TIMEOUT);
                V3Channel other = V3Channel.plain(member.clientUrl(0), TIMEOUT)) {
            var grant = LeaseGrantRequest.newBuilder().setTTL(10).build();
            long lease =
                    response(other.call(grant).join(), LeaseGrantResponse.class).getID();
            FutureTask<Void> flood = new FutureTask<>(() -> {
                flood(greedy);
                return null;
            });
            Thread.startVirtualThread(flood);

            while (!flood.isDone()) {
                use(other, lease);
            }
            flood.get();
            use(other, lease);
        }
    }

    private static void flood(V3Channel channel) throws InterruptedException {
        List<CompletableFuture<Reply>> reads =
                Stream.generate(() -> channel.call(READ)).limit(20_000).toList();
        reads.forEach(read -> response(read.join(), RangeResponse.class));

        for (int stream = 0; stream < 4_000; stream++) {
            assertFalse(next(channel.open(WATCH), WatchResponse.class).getCanceled());
        }

        String refusal = "";
        for (int stream = 0; stream < 3; stream++) {
            refusal = watchUntilRefused(channel.open(WATCH));
        }
        assertTrue(refusal.contains("the room that it keeps for other connections"), refusal);
    }

    private static String watchUntilRefused(Call stream) throws InterruptedException {
        // Requests are sent ahead, because a round trip for each watch would take too long.
        for (int ahead = 0; ahead < 100; ahead++) {
            stream.send(WATCH);
        }
        WatchResponse response = next(stream, WatchResponse.class);
        while (!response.getCanceled()) {
            stream.send(WATCH);
            response = next(stream, WatchResponse.class);
        }
        return response.getCancelReason();
    }

    private static void use(V3Channel channel, long lease) throws InterruptedException {
        var _ = response(channel.call(READ).join(), RangeResponse.class);
        try (Call watch = channel.open(WATCH);
                Call renewal = channel.open(
                        LeaseKeepAliveRequest.newBuilder().setID(lease).build())) {
            assertEquals("", next(watch, WatchResponse.class).getCancelReason());
            assertEquals(10, next(renewal, LeaseKeepAliveResponse.class).getTTL());
        }
    }

    private static <A extends Message> A next(Call stream, Class<A> type) throws InterruptedException {
        return response(stream.next(TIMEOUT).orElseThrow(), type);
    }

    private static <A extends Message> A response(Reply reply, Class<A> type) {
        return type.cast(
                assertInstanceOf(Reply.Response.class, reply, reply::toString).message());
    }
}
