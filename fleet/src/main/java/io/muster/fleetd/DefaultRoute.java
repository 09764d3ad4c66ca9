package io.muster.fleetd;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The interface by which the machine reaches everything that is not near.
final class DefaultRoute {
    private static final Path ROUTES = Path.of("/proc/net/route");

    private DefaultRoute() {}

    /// Its first IPv4 address that others can reach; empty without one.
    static Optional<String> address() throws IOException {
        for (String route : Files.readAllLines(ROUTES)) {
            String[] fields = route.split("\\s+", -1);
            if (fields.length > 1 && fields[1].equals("00000000")) {
                NetworkInterface device = NetworkInterface.getByName(fields[0]);
                if (device != null) {
                    return device.inetAddresses()
                            .filter(address -> address instanceof Inet4Address
                                    && !address.isLoopbackAddress()
                                    && !address.isLinkLocalAddress())
                            .map(address -> address.getHostAddress())
                            .findFirst();
                }
            }
        }
        return Optional.empty();
    }
}
