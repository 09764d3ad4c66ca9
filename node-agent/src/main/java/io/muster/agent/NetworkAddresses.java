package io.muster.agent;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The IPv4 addresses of this machine's network interfaces.
final class NetworkAddresses {
    private static final Pattern INTERNAL = Pattern.compile(
            "lo|(docker|br-|virbr|lx[cd]br|podman|cni|flannel|veth|sit|tunl|ip6|gre|erspan|ip_vti|dummy).*");
    private static final int DHCP_WAIT_SECONDS = 30;

    private NetworkAddresses() {}

    /// Private addresses come first, and among them those of the default route. A boot can run before DHCP has
    /// finished, so this waits for the first address.
    static List<String> await() throws IOException, InterruptedException {
        List<String> found = list();
        for (int second = 0; found.isEmpty() && hasInterface() && second < DHCP_WAIT_SECONDS; second++) {
            Thread.sleep(Duration.ofSeconds(1));
            found = list();
        }
        return found;
    }

    private static boolean hasInterface() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/dev")).stream()
                .filter(line -> line.contains(":"))
                .map(line -> line.substring(0, line.indexOf(':')).strip())
                .anyMatch(INTERNAL.asMatchPredicate().negate());
    }

    private static List<String> list() throws IOException {
        Set<String> routed = Files.readAllLines(Path.of("/proc/net/route")).stream()
                .map(route -> route.split("\\s+", -1))
                .filter(fields -> fields.length > 1 && fields[1].equals("00000000"))
                .map(fields -> fields[0])
                .collect(Collectors.toSet());
        return NetworkInterface.networkInterfaces()
                .filter(device -> routed.contains(device.getName())
                        || !INTERNAL.matcher(device.getName()).matches())
                .sorted(Comparator.comparing((NetworkInterface device) -> !routed.contains(device.getName()))
                        .thenComparingInt(NetworkInterface::getIndex))
                // the JDK lists the primary address of an interface last
                .flatMap(device -> device.inetAddresses().toList().reversed().stream())
                .filter(address -> address instanceof Inet4Address
                        && !address.isLoopbackAddress()
                        && !address.isLinkLocalAddress())
                .sorted(Comparator.comparing((InetAddress address) -> !address.isSiteLocalAddress()))
                .map(InetAddress::getHostAddress)
                .toList();
    }
}
