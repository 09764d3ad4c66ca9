package io.muster.member.peer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.muster.host.process.DurationHistogram;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The meters of the links, under etcd's names: which peers are reachable, and the bytes of frames to and
/// from each. May be used from any thread.
final class PeerTraffic {
    private final MeterRegistry meters;
    private final Map<Long, Counter> sent = new ConcurrentHashMap<>();
    private final Map<Long, Counter> failed = new ConcurrentHashMap<>();
    private final Map<Long, Timer> roundTrips = new ConcurrentHashMap<>();
    private final Map<Long, List<Meter>> reached = new ConcurrentHashMap<>();
    private final Map<Long, Counter> received = new ConcurrentHashMap<>();

    PeerTraffic(long self, MeterRegistry meters) {
        this.meters = meters;
        var _ = known(self, self);
    }

    void reach(long self, long peer, PeerRoute route) {
        Gauge gauge = Gauge.builder("etcd_network_active_peers", route, to -> to.isConnected() ? 1 : 0)
                .description("1 while there is a connection for sending to the peer.")
                .tag("Local", Long.toHexString(self))
                .tag("Remote", Long.toHexString(peer))
                .register(meters);
        Timer roundTrip = DurationHistogram.histogram(
                        "etcd_network_peer_round_trip_time",
                        "Round-trip time to a peer.",
                        Duration.ofNanos(100_000),
                        16)
                .tag("To", Long.toHexString(peer))
                .register(meters);
        roundTrips.put(peer, roundTrip);
        // A counter that appears with its first failure would show no increase.
        var _ = failures(peer);
        reached.put(peer, List.of(gauge, known(self, peer), roundTrip));
    }

    /// Removes the meters of a former peer.
    void leave(long peer) {
        roundTrips.remove(peer);
        List<Meter> former = reached.remove(peer);
        if (former != null) {
            former.forEach(meters::remove);
        }
    }

    void sent(long to, int bytes) {
        sent.computeIfAbsent(to, id -> counter("sent_bytes", "Bytes sent to a peer.", "To", id))
                .increment(bytes);
    }

    void failed(long to) {
        failures(to).increment();
    }

    void roundTrip(long to, long nanos) {
        Timer timer = roundTrips.get(to);
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    void received(long from, int bytes) {
        received.computeIfAbsent(from, id -> counter("received_bytes", "Bytes received from a peer.", "From", id))
                .increment(bytes);
    }

    private Counter failures(long to) {
        return failed.computeIfAbsent(
                to,
                id -> counter(
                        "sent_failures",
                        "Messages that could not be sent to a peer, and failed connections.",
                        "To",
                        id));
    }

    private Gauge known(long self, long member) {
        return Gauge.builder("etcd_network_known_peers", () -> 1)
                .description("1 for each known member, including this one.")
                .tag("Local", Long.toHexString(self))
                .tag("Remote", Long.toHexString(member))
                .register(meters);
    }

    private Counter counter(String name, String help, String end, long id) {
        return Counter.builder("etcd_network_peer_" + name)
                .description(help)
                .tag(end, Long.toHexString(id))
                .register(meters);
    }
}
