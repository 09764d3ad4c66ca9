package io.muster.agent;

import io.muster.agent.datasource.DeviceAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The IPv4 addresses of this machine's network interfaces at one moment.
///
/// @param external those of the default route first
/// @param internal on bridges and tunnels, such as those of containers
/// @param unconfigured the external interfaces without an address, to which DHCP may still give one
record NetworkAddresses(List<DeviceAddress> external, List<DeviceAddress> internal, Set<String> unconfigured) {
    private static final Pattern INTERNAL = Pattern.compile(
            "lo|(docker|br-|virbr|lx[cd]br|podman|cni|flannel|veth|sit|tunl|ip6|gre|erspan|ip_vti|dummy).*");

    /// Reads the interfaces.
    @FunctionalInterface
    interface Reader {
        /// For a dry run.
        Reader IMMEDIATE = (_, _) -> read();
        /// A boot can run before DHCP has finished.
        Reader WAITING = NetworkAddresses::poll;

        /// The first state that is ready, or the last one within the timeout.
        NetworkAddresses await(Predicate<NetworkAddresses> ready, Duration timeout)
                throws IOException, InterruptedException;

        default NetworkAddresses now() throws IOException, InterruptedException {
            return await(_ -> true, Duration.ZERO);
        }
    }

    boolean has(String ip) {
        return external.stream().anyMatch(address -> address.ip().equals(ip));
    }

    private static NetworkAddresses poll(Predicate<NetworkAddresses> ready, Duration timeout)
            throws IOException, InterruptedException {
        NetworkAddresses found = read();
        for (int second = 0; !ready.test(found) && second < timeout.toSeconds(); second++) {
            Thread.sleep(Duration.ofSeconds(1));
            found = read();
        }
        return found;
    }

    private static NetworkAddresses read() throws IOException {
        Set<String> routed = Files.readAllLines(Path.of("/proc/net/route")).stream()
                .map(route -> route.split("\\s+", -1))
                .filter(fields -> fields.length > 1 && fields[1].equals("00000000"))
                .map(fields -> fields[0])
                .collect(Collectors.toSet());
        Predicate<String> isExternal =
                name -> routed.contains(name) || !INTERNAL.matcher(name).matches();
        Map<Boolean, List<DeviceAddress>> addresses = NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparing((NetworkInterface device) -> !routed.contains(device.getName()))
                        .thenComparingInt(NetworkInterface::getIndex))
                // the JDK lists the primary address of an interface last
                .flatMap(device -> device.inetAddresses().toList().reversed().stream()
                        .filter(address -> address instanceof Inet4Address
                                && !address.isLoopbackAddress()
                                && !address.isLinkLocalAddress())
                        .map(address -> new DeviceAddress(device.getName(), address.getHostAddress())))
                .collect(Collectors.partitioningBy(address -> isExternal.test(address.device())));
        List<DeviceAddress> external = addresses.getOrDefault(true, List.of());
        // the JDK omits interfaces without any address
        Set<String> unconfigured = Files.readAllLines(Path.of("/proc/net/dev")).stream()
                .filter(line -> line.contains(":"))
                .map(line -> line.substring(0, line.indexOf(':')).strip())
                .filter(isExternal)
                .filter(name ->
                        external.stream().noneMatch(address -> address.device().equals(name)))
                .collect(Collectors.toSet());
        return new NetworkAddresses(external, addresses.getOrDefault(false, List.of()), unconfigured);
    }
}
