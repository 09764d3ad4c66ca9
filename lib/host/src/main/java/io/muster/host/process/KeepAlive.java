package io.muster.host.process;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.NetworkChannel;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/// The system's keep-alive packets for silent connections. A watch may wait for days, and the loss of its
/// client must still be detected. Routers and load balancers also drop connections that are silent for some
/// minutes. Source: the listeners of etcd 2.3, which send one every 30 s.
public final class KeepAlive {
    private static final Map<SocketOption<Integer>, Integer> SECONDS = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE, 30,
            ExtendedSocketOptions.TCP_KEEPINTERVAL, 10,
            ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

    private KeepAlive() {}

    /// Enables keep-alive packets. If the system supports no intervals per connection, the machine's setting
    /// applies.
    public static void of(NetworkChannel connection) throws IOException {
        if (!connection.supportedOptions().contains(StandardSocketOptions.SO_KEEPALIVE)) {
            return; // a Unix socket
        }
        connection.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (Map.Entry<SocketOption<Integer>, Integer> option : SECONDS.entrySet()) {
            if (connection.supportedOptions().contains(option.getKey())) {
                connection.setOption(option.getKey(), option.getValue());
            }
        }
    }
}
