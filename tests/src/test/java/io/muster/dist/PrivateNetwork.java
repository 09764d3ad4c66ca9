package io.muster.dist;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network.Ipam;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.testcontainers.containers.Network;

/// A Docker network on a subnet of its own, so that its containers can have fixed addresses.
///
/// @param prefix the first three bytes of its addresses, with a trailing dot
record PrivateNetwork(Network network, String prefix) implements AutoCloseable {
    /// Reserved for tests (RFC 2544).
    private static final String RANGE = "198.18.";

    static PrivateNetwork create() throws IOException {
        DockerEngine.client();
        // A killed engine leaves its bridges behind, and the next one does not know them.
        List<String> taken = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .map(InetAddress::getHostAddress)
                .toList();
        for (int number = 1; number < 255; number++) {
            String prefix = RANGE + number + ".";
            if (taken.stream().noneMatch(address -> address.startsWith(prefix))) {
                try {
                    return create(prefix);
                } catch (DockerException e) {
                    // The engine decides between test JVMs that ask for the same subnet.
                    if (!String.valueOf(e.getMessage()).contains("overlap")) {
                        throw e;
                    }
                }
            }
        }
        throw new IOException("every subnet of " + RANGE + "0.0/16 is in use: run docker network prune");
    }

    private static PrivateNetwork create(String prefix) {
        Network network = Network.builder()
                .createNetworkCmdModifier(command -> command.withLabels(DockerEngine.LABELS)
                        .withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(prefix + "0/24"))))
                .build();
        // creates it
        network.getId();
        return new PrivateNetwork(network, prefix);
    }

    String address(int host) {
        return prefix + host;
    }

    @Override
    public void close() {
        network.close();
    }
}
