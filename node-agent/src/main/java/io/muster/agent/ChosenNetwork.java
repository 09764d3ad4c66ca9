package io.muster.agent;

import io.muster.agent.datasource.DeviceAddress;
import io.muster.agent.datasource.PlatformNetwork;
import io.muster.cloudconfig.document.PrivateNetworkChoice;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects `$private_ipv4` by `coreos.private-network`.
record ChosenNetwork(PrivateNetworkChoice choice, PlatformNetwork platform) {
    /// Some platforms attach a private network only after the machine has started.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    boolean isIn(NetworkAddresses addresses) {
        return !matches(addresses).isEmpty();
    }

    /// The interfaces, once one has a matching address or the timeout has passed.
    NetworkAddresses await(NetworkAddresses.Reader interfaces, PrintWriter err)
            throws IOException, InterruptedException {
        NetworkAddresses now = interfaces.now();
        if (isIn(now)) {
            return now;
        }
        err.println("no address matches coreos.private-network %s yet".formatted(choice));
        err.flush();
        return interfaces.await(this::isIn, TIMEOUT);
    }

    /// @param kept the address that this choice selected at the last boot; an alias that was added since is no error
    /// @throws CommandFailed unless one address matches
    DeviceAddress select(NetworkAddresses addresses, String kept, PrintWriter err) throws CommandFailed {
        List<DeviceAddress> matches = matches(addresses);
        if (matches.isEmpty()) {
            throw new CommandFailed(("coreos.private-network %s matches no address of this machine, which has %s;"
                            + " correct it, attach that network and run systemctl restart muster-boot, or pass"
                            + " --private-ipv4")
                    .formatted(choice, describe(addresses)));
        }
        DeviceAddress selected = matches.stream()
                .filter(address -> matches.size() == 1 || address.ip().equals(kept))
                .findFirst()
                .orElseThrow(() -> new CommandFailed(
                        "coreos.private-network %s matches %s; name a subnet that has only one, or pass --private-ipv4"
                                .formatted(
                                        choice,
                                        matches.stream().map(String::valueOf).collect(Collectors.joining(" and ")))));
        err.println("$private_ipv4 is %s, by coreos.private-network %s".formatted(selected, choice));
        return selected;
    }

    /// A wide subnet also contains anchors and container bridges, which no other machine reaches. A bridge counts only
    /// by its name.
    private List<DeviceAddress> matches(NetworkAddresses addresses) {
        return Stream.concat(
                        addresses.external().stream().filter(address -> choice.matches(address.device(), address.ip())),
                        addresses.internal().stream().filter(address -> choice.names(address.device())))
                .filter(address -> !platform.anchors().contains(address.ip()))
                .toList();
    }

    private static String describe(NetworkAddresses addresses) {
        String all = Stream.of(
                        addresses.external().stream().map(String::valueOf),
                        addresses.internal().stream().map(String::valueOf),
                        addresses.unconfigured().stream().sorted().map(device -> "none on " + device))
                .flatMap(part -> part)
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? "none" : all;
    }
}
