package io.muster.agent;

import io.muster.agent.datasource.DeviceAddress;
import io.muster.agent.datasource.PlatformNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects `$private_ipv4` when neither an option nor the user-data does, and says when that is a guess.
///
/// A member stays at its address for as long as the machine has it. Only an anchor, which no peer can reach, is
/// given up, and only if the member's certificates follow it.
///
/// @param previous the address of the last boot
/// @param suggested by the platform
record DefaultAddress(
        Optional<DeviceAddress> previous,
        Optional<String> suggested,
        PlatformNetwork platform,
        boolean hasCertificateFiles) {
    private static final String REMEDY = "set coreos.private-network to a subnet or interface, or pass --private-ipv4";

    /// Whether waiting for DHCP cannot change the selection. The fastest interface must not decide it.
    boolean isSettled(NetworkAddresses local) {
        if (local.unconfigured().isEmpty()) {
            return true;
        }
        if (kept().isPresent() && !suggested.equals(kept().map(DeviceAddress::ip))) {
            return local.has(kept().get().ip()) || onSameDevice(local).isPresent();
        }
        return suggested.isPresent()
                || (!platform.hasSeveral()
                        && usable(local).stream()
                                .anyMatch(address -> address.isPrivate() && !address.isBesidePublic(local.external())));
    }

    Optional<DeviceAddress> select(NetworkAddresses local) {
        return kept().flatMap(before -> find(local, before.ip()))
                .or(() -> suggested.map(ip -> find(local, ip).orElse(new DeviceAddress("", ip))))
                .or(() -> onSameDevice(local))
                // an outage of DHCP must not move a member to another network for good
                .or(() -> kept().filter(before -> local.unconfigured().contains(before.device())))
                .or(() -> usable(local).stream().findFirst());
    }

    /// Why the selected address may be the wrong one.
    Optional<String> doubt(DeviceAddress selected, NetworkAddresses local) {
        return problem(selected, local)
                .map(problem -> "$private_ipv4 is %s, %s; %s".formatted(selected, problem, REMEDY));
    }

    private Optional<String> problem(DeviceAddress selected, NetworkAddresses local) {
        if (platform.anchors().contains(selected.ip())) {
            return Optional.of("an anchor address that other machines cannot reach, kept for the certificate files");
        }
        if (suggested.isPresent() && !suggested.get().equals(selected.ip())) {
            return Optional.of("as at the last boot, but the platform names " + suggested.get());
        }
        List<DeviceAddress> others = new ArrayList<>();
        Stream.concat(usable(local).stream().filter(DeviceAddress::isPrivate), platform.privateAddresses().stream())
                .filter(address -> !address.ip().equals(selected.ip())
                        && others.stream().noneMatch(other -> other.ip().equals(address.ip())))
                .forEachOrdered(others::add);
        if (suggested.isEmpty() && !local.has(selected.ip())) {
            return Optional.of("as at the last boot, but that interface has no address now");
        }
        if (!others.isEmpty() && (suggested.isEmpty() || platform.hasSeveral())) {
            return Optional.of("a guess: the machine also has "
                    + others.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        if (suggested.isPresent()) {
            return Optional.empty();
        }
        if (!selected.isPrivate()) {
            return Optional.of("a guess: it is not a private address, so use a firewall or TLS");
        }
        return selected.isBesidePublic(local.external())
                ? Optional.of("a guess: that interface is public, so other machines may not reach this address")
                : Optional.empty();
    }

    /// The addresses that other machines may reach, the most likely first.
    List<DeviceAddress> usable(NetworkAddresses local) {
        return local.external().stream()
                .filter(address -> !platform.anchors().contains(address.ip()))
                .sorted(Comparator.comparing((DeviceAddress address) -> platform.privateAddresses().stream()
                                .noneMatch(listed -> listed.ip().equals(address.ip())))
                        .thenComparing(address -> !address.isPrivate())
                        .thenComparing(address -> address.isPrivate() && address.isBesidePublic(local.external())))
                .toList();
    }

    private Optional<DeviceAddress> kept() {
        return previous.filter(
                before -> hasCertificateFiles || !platform.anchors().contains(before.ip()));
    }

    /// A new address from DHCP on the network of the last boot.
    private Optional<DeviceAddress> onSameDevice(NetworkAddresses local) {
        return kept().flatMap(before -> usable(local).stream()
                .filter(address -> address.device().equals(before.device()))
                .findFirst());
    }

    private static Optional<DeviceAddress> find(NetworkAddresses local, String ip) {
        return local.external().stream()
                .filter(address -> address.ip().equals(ip))
                .findFirst();
    }
}
