package io.muster.keyspace.server;

import io.muster.common.etcd.UrlSyntax;
import io.muster.common.os.Reason;
import io.muster.common.tls.UnusableTls;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.config.ServerAddresses;
import io.muster.keyspace.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The names and addresses in the certificates that a server issues for itself.
final class CertifiedHosts {
    // A Kubernetes node may have one for each service.
    private static final int MAX_ADDRESSES = 32;

    private CertifiedHosts() {}

    /// The hosts of its URLs and loopback. A wildcard stands for the machine's current addresses.
    static List<String> of(ServerConfig config) throws UnusableTls {
        ServerAddresses addresses = config.addresses();
        Set<String> hosts = new LinkedHashSet<>();
        for (List<ServerUrl> urls : List.of(
                addresses.advertiseClients(),
                addresses.advertisePeers(),
                addresses.listenOutside(),
                addresses.listenPeers())) {
            for (ServerUrl url : urls) {
                hosts.addAll(UrlSyntax.isWildcard(url.host()) ? machineAddresses() : List.of(url.host()));
            }
        }
        config.pod().ifPresent(pod -> hosts.addAll(pod.hostNames()));
        hosts.addAll(List.of("localhost", "127.0.0.1", "::1"));
        return hosts.stream().map(host -> host.replaceFirst("%.*|\\.$", "")).toList();
    }

    private static List<String> machineAddresses() throws UnusableTls {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                    .limit(MAX_ADDRESSES)
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (SocketException e) {
            throw new UnusableTls(
                    "cannot list this machine's addresses: " + Reason.of(e) + "; listen on specific ones", e);
        }
    }
}
