package io.muster.agent.datasource;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.cloudconfig.document.Addresses;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The addresses in cloud-init's `instance-data.json`. Each platform has its own keys below `ds`.
final class InstanceData {
    private static final String AZURE = "/meta_data/imds/network/interface/0";

    private static final List<String> PRIVATE = List.of(
            // EC2, VMware, Exoscale, CloudStack, NoCloud
            "/meta_data/local-ipv4",
            "/meta_data/local-ipv6",
            // OpenStack
            "/ec2_metadata/local-ipv4",
            // Alibaba
            "/meta_data/private-ipv4",
            // Hetzner
            "/meta_data/private-networks/0/ip",
            // DigitalOcean
            "/meta_data/interfaces/private/0/ipv4/ip_address",
            AZURE + "/ipv4/ipAddress/0/privateIpAddress",
            AZURE + "/ipv6/ipAddress/0/privateIpAddress");

    private static final List<String> PUBLIC = List.of(
            "/meta_data/public-ipv4",
            "/meta_data/public-ipv6",
            "/meta_data/ipv6",
            "/ec2_metadata/public-ipv4",
            "/meta_data/eipv4",
            "/meta_data/interfaces/public/0/ipv4/ip_address",
            "/meta_data/interfaces/public/0/ipv6/ip_address",
            AZURE + "/ipv4/ipAddress/0/publicIpAddress");

    private InstanceData() {}

    static Addresses addresses(JsonNode data) {
        JsonNode platform = data.path("ds");
        Predicate<String> v4 = Ip::isV4;
        return new Addresses(
                first(platform, PUBLIC, v4),
                first(platform, PRIVATE, v4),
                first(platform, PUBLIC, v4.negate()),
                first(platform, PRIVATE, v4.negate()));
    }

    private static @Nullable String first(JsonNode platform, List<String> pointers, Predicate<String> family) {
        return pointers.stream()
                .flatMap(pointer ->
                        Stream.of(pointer, pointer.replace('-', '_'), pointer.replace("/meta_data/", "/meta-data/")))
                .flatMap(pointer -> Ip.parse(platform.at(pointer).asText()).stream())
                .map(Ip::print)
                .filter(family)
                .findFirst()
                .orElse(null);
    }
}
