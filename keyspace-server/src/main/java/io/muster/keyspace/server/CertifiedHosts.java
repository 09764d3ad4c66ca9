package io.muster.keyspace.server;

import io.muster.common.etcd.HostList;
import io.muster.common.etcd.UrlSyntax;
import io.muster.common.os.Reason;
import io.muster.common.tls.UnusableTls;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.config.ServerAddresses;
import io.muster.keyspace.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// The names and addresses in the certificates that a server issues for itself: the hosts of its URLs,
/// `--cluster-secret-hosts`, the hostname and loopback. A wildcard URL stands for the machine's current addresses.
final class CertifiedHosts {
    // A Kubernetes node may have one for each service.
    private static final int MAX_ADDRESSES = 32;
    // Each new connection asks, and listing the interfaces takes many system calls.
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    /// What may change while the server runs.
    interface HostNetwork {
        String hostname();

        List<InetAddress> addresses() throws IOException;
    }

    private final List<String> configured = new ArrayList<>();
    private final HostNetwork network;
    private final LongSupplier nanoTime;

    // Guarded by this.
    private List<String> current;
    private long readAt;

    CertifiedHosts(ServerConfig config, HostNetwork network, LongSupplier nanoTime) throws UnusableTls {
        this.network = network;
        this.nanoTime = nanoTime;
        ServerAddresses addresses = config.addresses();
        Stream.of(
                        addresses.advertiseClients(),
                        addresses.advertisePeers(),
                        addresses.listenOutside(),
                        addresses.listenPeers())
                .flatMap(List::stream)
                .map(ServerUrl::host)
                .forEach(configured::add);
        config.tls().secret().ifPresent(secret -> configured.addAll(secret.hosts()));
        config.pod().ifPresent(pod -> configured.addAll(pod.hostNames()));
        configured.addAll(List.of("localhost", "127.0.0.1", "::1"));
        try {
            current = read();
        } catch (IOException e) {
            throw new UnusableTls(
                    "cannot list this machine's addresses: " + Reason.of(e) + "; listen on specific ones", e);
        }
        readAt = nanoTime.getAsLong();
    }

    static CertifiedHosts of(ServerConfig config) throws UnusableTls {
        return new CertifiedHosts(config, new LinuxNetwork(), System::nanoTime);
    }

    /// The hosts as of at most a second ago.
    synchronized List<String> current() {
        if (nanoTime.getAsLong() - readAt >= MAX_AGE.toNanos()) {
            try {
                current = read();
            } catch (IOException e) {
                LoggerFactory.getLogger(CertifiedHosts.class)
                        .warn(
                                "cannot list this machine's addresses; the certificate keeps its names: {}",
                                Reason.of(e));
            }
            readAt = nanoTime.getAsLong();
        }
        return current;
    }

    private List<String> read() throws IOException {
        List<String> hosts = new ArrayList<>(configured);
        if (hosts.removeIf(UrlSyntax::isWildcard)) {
            network.addresses().stream()
                    .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                    .limit(MAX_ADDRESSES)
                    .map(InetAddress::getHostAddress)
                    .sorted()
                    .forEach(hosts::add);
        }
        // The kernel accepts any bytes, and some clients reject a certificate with a malformed name.
        String hostname = network.hostname().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        Stream.of(hostname, hostname.replaceFirst("\\..*", ""))
                .filter(HostList::isDnsName)
                .forEach(hosts::add);
        return hosts.stream()
                .map(host -> host.replaceFirst("%.*|\\.$", ""))
                .distinct()
                .toList();
    }

    private static final class LinuxNetwork implements HostNetwork {
        // InetAddress.getLocalHost would wait for DNS.
        @Override
        public String hostname() {
            try {
                return Files.readString(Path.of("/proc/sys/kernel/hostname"), StandardCharsets.ISO_8859_1)
                        .strip();
            } catch (IOException _) {
                return "";
            }
        }

        @Override
        public List<InetAddress> addresses() throws IOException {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        }
    }
}
