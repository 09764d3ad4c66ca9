package io.muster.member.peer;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;

/// The network between members.
@FunctionalInterface
public interface PeerNetwork {
    /// TCP, through the addresses that the members publish.
    PeerNetwork SOCKETS =
            (settings, receiver, meters) -> new SocketLinks(settings, FrameFilter.ALL_PASS, receiver, meters);

    /// Listens for peers and starts to connect to the present members.
    ///
    /// @param receiver gets every frame, possibly before this returns
    /// @param meters the registry for the traffic in each direction
    /// @throws ListenFailure naming the address that is not available
    PeerLinks connect(PeerSettings settings, FrameReceiver receiver, MeterRegistry meters);

    /// The IP addresses of this machine.
    default List<String> localAddresses() {
        return LocalAddresses.all();
    }
}
