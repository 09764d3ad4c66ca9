package io.muster.member.peer;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.keyspace.membership.MemberInfo;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Whom a member believes that it was removed: somebody else may have got the address of another one.
class RemovalNoticesTest {
    private static final long SELF = 0xa;

    @Test
    void oneOfTwoOthersIsNotBelievedUntilTheOtherOneSaysItToo() throws Exception {
        try (Teller stranger = new Teller();
                Teller silent = new Teller()) {
            FixedCluster roll = new FixedCluster(List.of(
                    new MemberInfo(SELF, "self", List.of("http://127.0.0.1:1"), List.of()),
                    stranger.as(0xb),
                    silent.as(0xc)));
            stranger.verdict = Hello.GONE;
            try (PeerLinks _ = peers(roll)) {
                eventually("it asks on", () -> stranger.asked.get() > 2 && silent.asked.get() > 2);
                assertFalse(roll.toldGone);

                // The stranger has moved on, and the member itself is back.
                stranger.verdict = Hello.WELCOME;
                int before = stranger.asked.get();
                eventually("it has asked again", () -> stranger.asked.get() > before + 1);
                silent.verdict = Hello.GONE;
                int until = silent.asked.get();
                eventually("it asks on", () -> silent.asked.get() > until + 1);
                assertFalse(roll.toldGone);

                stranger.verdict = Hello.GONE;
                eventually("the word of both", () -> roll.toldGone);
            }
        }
    }

    @Test
    void oneIsBelievedByWhomNobodyHasLedSinceItsStart() throws Exception {
        try (Teller other = new Teller();
                Teller silent = new Teller()) {
            FixedCluster roll = new FixedCluster(List.of(
                    new MemberInfo(SELF, "self", List.of("http://127.0.0.1:1"), List.of()),
                    other.as(0xb),
                    silent.as(0xc)));
            roll.isLed = false;
            other.verdict = Hello.GONE;
            try (PeerLinks _ = peers(roll)) {
                eventually("the word of one", () -> roll.toldGone);
            }
        }
    }

    private static PeerLinks peers(FixedCluster roll) {
        PeerSettings settings = new PeerSettings(0xC1, SELF, PeerPort.of(List.of(), null), roll, Duration.ofSeconds(1));
        return new SocketLinks(settings, FrameFilter.ALL_PASS, (_, _) -> {}, new CompositeMeterRegistry());
    }

    /// Answers each hello alike, and hangs up.
    private static final class Teller implements AutoCloseable {
        private static final byte NOTHING = -1;

        private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final AtomicInteger asked = new AtomicInteger();
        private volatile byte verdict = NOTHING;

        Teller() throws IOException {
            Thread.ofVirtual().start(this::answerAll);
        }

        MemberInfo as(long id) {
            return new MemberInfo(id, "", List.of("http://127.0.0.1:" + port.getLocalPort()), List.of());
        }

        private void answerAll() {
            while (!port.isClosed()) {
                try (Socket caller = port.accept()) {
                    byte said = verdict;
                    caller.getInputStream().readNBytes(Hello.FIXED_SIZE);
                    DataOutputStream out = new DataOutputStream(caller.getOutputStream());
                    if (said != NOTHING) {
                        out.writeByte(said);
                    }
                    if (said == Hello.GONE) {
                        out.writeUTF("has been permanently removed from the cluster");
                    }
                    asked.incrementAndGet();
                } catch (IOException e) {
                    // the caller hung up, or this was closed
                }
            }
        }

        @Override
        public void close() throws IOException {
            port.close();
        }
    }
}
