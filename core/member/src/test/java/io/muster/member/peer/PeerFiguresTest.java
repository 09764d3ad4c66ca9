package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.keyspace.membership.MemberInfo;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerFiguresTest {
    @Test
    void concurrentCallersShareOneConnectionAndALaterOneAsksAgain() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PeerFigures figures = new PeerFigures(null)) {
            MemberInfo member = new MemberInfo(2, "b", List.of("http://127.0.0.1:" + peer.getLocalPort()), List.of());
            for (int round = 0; round < 2; round++) {
                var answers =
                        Stream.generate(() -> figures.ask(member)).limit(20).toList();
                peer.setSoTimeout(30_000);
                try (var _ = peer.accept()) {
                    answers.forEach(answer -> assertEquals(Optional.empty(), answer.join()));
                }

                peer.setSoTimeout(1);
                assertThrows(SocketTimeoutException.class, peer::accept);
            }
        }
    }
}
