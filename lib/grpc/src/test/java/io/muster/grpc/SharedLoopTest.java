package io.muster.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.thread.Borrower;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedLoopTest {
    @Test
    void aTimerThatABorrowerSetsRunsBeforeALaterOne() throws Exception {
        EventLoopGroup group = SharedLoop.group();
        SharedLoop loop = (SharedLoop) group.next();
        try {
            loop.owner().lend();
            var _ = loop.schedule(() -> {}, 1, TimeUnit.DAYS);
            Thread borrower = Thread.currentThread();
            CompletableFuture<Future<Boolean>> set = new CompletableFuture<>();
            Runnable setTimer = () -> {
                if (Thread.currentThread().equals(borrower)) {
                    set.complete(loop.schedule(() -> loop.inEventLoop(), 1, TimeUnit.MILLISECONDS));
                }
            };
            TestPort.await("an idle loop", () -> {
                Borrower.run(() -> loop.execute(setTimer), () -> true);
                return set.isDone();
            });
            assertTrue(set.join().get(TestPort.TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } finally {
            assertTrue(
                    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(TestPort.TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
    }
}
