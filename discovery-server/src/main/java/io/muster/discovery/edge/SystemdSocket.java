package io.muster.discovery.edge;

import io.muster.discovery.flags.FlagReader;
import io.muster.host.process.StartFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;

/// The listening socket of a systemd socket unit. systemd passes it as descriptor 3. The launcher moves it to
/// standard input, where a JVM can inherit a socket. Source: `sd_listen_fds(3)`.
final class SystemdSocket {
    private static final String COUNT = "LISTEN_FDS";
    private static final String PROCESS = "LISTEN_PID";

    private SystemdSocket() {}

    /// Whether systemd passed a socket to this process.
    static boolean isOffered(Map<String, String> environment, FlagReader flags) {
        String count = environment.getOrDefault(COUNT, "0");
        String self = Long.toString(ProcessHandle.current().pid());
        if (count.equals("0") || !self.equals(environment.get(PROCESS))) {
            return false;
        }
        if (!count.equals("1")) {
            flags.fault("systemd passed " + count + " sockets, but only one can be used: keep a single ListenStream="
                    + " in the socket unit, and set further addresses with --addr");
        }
        return true;
    }

    /// Returns the socket; works once in a process.
    static ServerSocketChannel take() throws StartFailure {
        try {
            Channel channel = System.inheritedChannel();
            if (channel instanceof ServerSocketChannel socket
                    && socket.getLocalAddress() instanceof InetSocketAddress) {
                return socket;
            }
        } catch (IOException e) {
            throw new StartFailure("the socket that systemd passed cannot be used: " + e.getMessage(), e);
        }
        throw new StartFailure("systemd passed no listening TCP socket: the socket unit needs"
                + " ListenStream= with a port, and Accept=no");
    }
}
