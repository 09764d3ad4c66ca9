package io.muster.http.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.eclipse.jetty.server.Request;

/// A counter for each client. A client is an IPv4 address, or the 64-bit IPv6 network that a single customer
/// has. May be used from any thread.
public final class ClientCounter {
    private static final int IPV6_NETWORK_BYTES = 8;

    private final ConcurrentMap<InetAddress, Integer> open = new ConcurrentHashMap<>();

    /// Counts one more; [#leave] takes it back.
    ///
    /// @return the new count
    public int enter(InetAddress client) {
        return open.merge(client, 1, Integer::sum);
    }

    public void leave(InetAddress client) {
        open.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
    }

    /// The client of a request, as reported by a trusted proxy if there is one.
    public static InetAddress of(Request request) {
        return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress from
                ? network(from.getAddress())
                : InetAddress.getLoopbackAddress();
    }

    /// What counts as one client: the address, or its network.
    public static InetAddress network(InetAddress address) {
        byte[] bytes = address.getAddress();
        if (bytes.length <= IPV6_NETWORK_BYTES) {
            return address;
        }
        Arrays.fill(bytes, IPV6_NETWORK_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("as many bytes as an address has", e);
        }
    }
}
