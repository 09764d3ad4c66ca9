package io.muster.bench.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The network between the members and to their clients. Faults affect only links between members. Clients
/// always reach every member, even an isolated one.
sealed interface Network extends AutoCloseable permits NamespaceNetwork, LoopbackNetwork {
    /// Its description for the report.
    String describe();

    /// The command prefix that runs a command in a member's network.
    List<String> inside(int member);

    /// The client URL of a member.
    String clientUrl(int member);

    /// The URL at which a member listens for peers.
    String listenPeerUrl(int member);

    /// The URL at which peers reach a member: the proxy of its port.
    String advertisedPeerUrl(int member);

    /// Sets the ids of the members, by which links are identified.
    void know(Map<Long, Integer> numbersById);

    /// Cuts these links until [#heal].
    void cut(List<Link> links);

    /// Delays all traffic of a member until [#heal].
    void delay(int member, Duration by);

    /// Limits the rate of each connection to a member until [#heal].
    void throttle(int member, int bytesPerSecond);

    /// Ends all cuts, delays and limits.
    void heal();

    @Override
    void close();
}
