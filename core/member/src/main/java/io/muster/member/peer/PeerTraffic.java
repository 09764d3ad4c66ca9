package io.muster.member.peer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The meters of the links, under etcd's names: which peers are reachable, and the bytes of frames to and
/// from each. May be used from any thread.
final class PeerTraffic {
    private final MeterRegistry meters;
    private final Map<Long, Counter> sent = new ConcurrentHashMap<>();
    private final Map<Long, Counter> failed = new ConcurrentHashMap<>();
    private final Map<Long, Gauge> reached = new ConcurrentHashMap<>();
    private final Map<Long, Counter> received = new ConcurrentHashMap<>();

    PeerTraffic(MeterRegistry meters) {
        this.meters = meters;
    }

    void reach(long self, long peer, OutboundLink link) {
        Gauge gauge = Gauge.builder("etcd_network_active_peers", link, to -> to.isConnected() ? 1 : 0)
                .description("1 while there is a connection for sending to the peer.")
                .tag("Local", Long.toHexString(self))
                .tag("Remote", Long.toHexString(peer))
                .register(meters);
        reached.put(peer, gauge);
    }

    /// Removes the meter of a former peer.
    void leave(long peer) {
        Gauge gauge = reached.remove(peer);
        if (gauge != null) {
            meters.remove(gauge);
        }
    }

    void sent(long to, int bytes) {
        sent.computeIfAbsent(to, id -> counter("sent_bytes", "Bytes sent to a peer.", "To", id))
                .increment(bytes);
    }

    void failed(long to) {
        failed.computeIfAbsent(
                        to, id -> counter("sent_failures", "Messages that could not be sent to a peer.", "To", id))
                .increment();
    }

    void received(long from, int bytes) {
        received.computeIfAbsent(from, id -> counter("received_bytes", "Bytes received from a peer.", "From", id))
                .increment(bytes);
    }

    private Counter counter(String name, String help, String end, long id) {
        return Counter.builder("etcd_network_peer_" + name)
                .description(help)
                .tag(end, Long.toHexString(id))
                .register(meters);
    }
}
