package io.muster.keyspace.server.proxy;

import io.muster.grpc.client.RelayChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// Notices that the member of a keepalive stream hangs. Short leases would expire before a ping shows that,
/// and the client cannot tell, because the proxy answers its pings. Thread-safe.
final class KeepAliveGuard {
    static final String METHOD = "etcdserverpb.Lease/LeaseKeepAlive";

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong responses = new AtomicLong();
    private final Semaphore unchecked = new Semaphore(0);

    void requested() {
        requests.incrementAndGet();
        unchecked.release();
    }

    void responded() {
        responses.incrementAndGet();
    }

    /// Returns once a response is late and the client has another member. A member that passes its check stays.
    void awaitBetterMember(ClientRelay relay, RelayChannel channel, Map<String, String> identity)
            throws InterruptedException {
        while (true) {
            unchecked.acquire();
            unchecked.drainPermits();
            long due = requests.get();
            Thread.sleep(PATIENCE);
            if (responses.get() < due) {
                relay.doubt(channel);
                if (relay.member(identity) instanceof MemberChoice.Found found
                        && !found.channel().equals(channel)) {
                    return;
                }
                unchecked.release();
            }
        }
    }
}
