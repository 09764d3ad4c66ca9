package io.muster.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Eventually;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DoorwayTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void aConnectionThatFailsAfterItsAcceptanceDoesNotRaiseTheLimit() throws Exception {
        Doorway doorway = new Doorway(PortUsage.ofSidePort(TIMEOUT));
        AtomicInteger admitted = new AtomicInteger();
        try (SocketChannel channel = SocketChannel.open()) {
            doorway.onAccepting(channel);
            doorway.onAccepted(channel);
            doorway.onAcceptFailed(channel, new ClosedChannelException());

            Thread acceptor = Thread.ofPlatform().start(() -> {
                while (!Thread.interrupted()) {
                    doorway.onAccepting(channel);
                    admitted.incrementAndGet();
                }
            });
            try {
                Eventually.await("a blocked acceptor", TIMEOUT, () -> acceptor.getState() == Thread.State.WAITING);
                assertEquals(Doorway.AT_ONCE, admitted.get());
            } finally {
                acceptor.interrupt();
                acceptor.join();
            }
        }
    }
}
