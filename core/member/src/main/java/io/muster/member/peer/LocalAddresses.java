package io.muster.member.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This machine's IP addresses, as a [Residence] records them.
final class LocalAddresses {
    private LocalAddresses() {}

    /// Sorted; empty if the system does not list them.
    static List<String> all() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(LocalAddresses::text)
                    .distinct()
                    .sorted()
                    .toList();
        } catch (SocketException _) {
            return List.of();
        }
    }

    /// That of a connection's local end; empty for a Unix socket.
    static String of(@Nullable SocketAddress local) {
        return local instanceof InetSocketAddress inet ? text(inet.getAddress()) : "";
    }

    // The scope of an IPv6 address is a name in one API and a number in the other.
    private static String text(InetAddress address) {
        return address.getHostAddress().split("%", -1)[0];
    }
}
