package io.muster.agent.datasource;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.cloudconfig.document.Addresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a platform's network data says about the IPv4 addresses of this machine.
///
/// @param privateAddresses on the networks that the machine shares with others
/// @param anchors look private, but only the platform reaches them
/// @param unlisted the number of networks whose address is left to DHCP
public record PlatformNetwork(
        List<DeviceAddress> privateAddresses, List<DeviceAddress> publicAddresses, Set<String> anchors, int unlisted) {
    /// No network data.
    public static final PlatformNetwork NONE = new PlatformNetwork(List.of(), List.of(), Set.of(), 0);

    public PlatformNetwork {
        privateAddresses = List.copyOf(privateAddresses);
        publicAddresses = List.copyOf(publicAddresses);
        anchors = Set.copyOf(anchors);
    }

    /// Whether the machine may be on more than one private network.
    public boolean hasSeveral() {
        return privateAddresses.size() + unlisted > 1;
    }

    /// The addresses that the data leaves no doubt about.
    public Addresses addresses() {
        return new Addresses(first(publicAddresses), hasSeveral() ? null : first(privateAddresses), null, null);
    }

    private static @Nullable String first(List<DeviceAddress> addresses) {
        return addresses.isEmpty() ? null : addresses.getFirst().ip();
    }

    /// This data, or the other if this says nothing.
    PlatformNetwork or(PlatformNetwork other) {
        return equals(NONE) ? other : this;
    }

    /// @param interfaces of a droplet, whose public interface is eth0 and whose private one is eth1
    static PlatformNetwork ofDigitalOcean(JsonNode interfaces) {
        return new PlatformNetwork(
                at(each(interfaces.path("private")), "/ipv4/ip_address", "eth1"),
                at(each(interfaces.path("public")), "/ipv4/ip_address", "eth0"),
                at(each(interfaces.path("public")), "/anchor_ipv4/ip_address", "eth0").stream()
                        .map(DeviceAddress::ip)
                        .collect(Collectors.toSet()),
                0);
    }

    /// @param data OpenStack's `network_data.json`, which has no mark for private networks
    static PlatformNetwork ofOpenStack(JsonNode data) {
        List<DeviceAddress> all = new ArrayList<>();
        int unlisted = 0;
        for (JsonNode network : data.path("networks")) {
            String link = network.path("link").asText();
            String device = having(data.path("links"), "id", link)
                    .map(found -> found.path("name").asText(link))
                    .findFirst()
                    .orElse(link);
            List<DeviceAddress> listed = at(Stream.of(network), "/ip_address", device);
            all.addAll(listed);
            unlisted += listed.isEmpty() && network.path("type").asText().equals("ipv4_dhcp") ? 1 : 0;
        }
        return new PlatformNetwork(
                all.stream()
                        .filter(address -> address.isPrivate() && !address.isBesidePublic(all))
                        .toList(),
                all.stream().filter(address -> !address.isPrivate()).toList(),
                Set.of(),
                unlisted);
    }

    /// @param data cloud-init's `instance-data.json`
    static PlatformNetwork ofInstanceData(JsonNode data) {
        JsonNode platform = data.path("ds");
        JsonNode meta = platform.has("meta_data") ? platform.path("meta_data") : platform.path("meta-data");
        JsonNode hetzner = meta.has("private-networks") ? meta.path("private-networks") : meta.path("private_networks");
        return ofDigitalOcean(meta.path("interfaces"))
                .or(ofOpenStack(platform.path("network_json")))
                .or(new PlatformNetwork(at(each(hetzner), "/ip", ""), List.of(), Set.of(), 0))
                // Vultr
                .or(byType(meta.path("interfaces"), "network-type", "/ipv4/address"))
                // UpCloud, whose "utility" network is not the user's
                .or(byType(meta.at("/network/interfaces"), "type", "/ip_addresses/0/address"));
    }

    private static PlatformNetwork byType(JsonNode interfaces, String typeKey, String pointer) {
        return new PlatformNetwork(
                at(having(interfaces, typeKey, "private"), pointer, ""),
                at(having(interfaces, typeKey, "public"), pointer, ""),
                Set.of(),
                0);
    }

    private static Stream<JsonNode> having(JsonNode list, String key, String value) {
        return each(list).filter(item -> item.path(key).asText().equals(value));
    }

    private static Stream<JsonNode> each(JsonNode list) {
        List<JsonNode> items = new ArrayList<>();
        list.forEach(items::add);
        return items.stream();
    }

    /// The usable IPv4 addresses at a JSON pointer, without a prefix length.
    private static List<DeviceAddress> at(Stream<JsonNode> items, String pointer, String device) {
        return items.map(item -> item.at(pointer).asText().replaceFirst("/.*", ""))
                .filter(Ip::isV4)
                .flatMap(text -> Ip.parse(text).stream())
                .filter(ip -> !ip.isLinkLocalAddress() && !ip.isLoopbackAddress() && !ip.isAnyLocalAddress())
                .map(ip -> new DeviceAddress(device, ip.getHostAddress()))
                .toList();
    }
}
