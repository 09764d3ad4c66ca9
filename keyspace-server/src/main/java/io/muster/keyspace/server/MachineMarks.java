package io.muster.keyspace.server;

import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.MemberIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the marks by which `etcdctl doctor` recognizes two members on one machine.
///
/// A container counts as a machine, because its host cannot be seen, except for a pod's node. So does a
/// member on loopback, which can only be part of a trial on one host. `/etc/machine-id` is no mark: cloned
/// images share it.
final class MachineMarks {
    private MachineMarks() {}

    static List<String> of(ServerConfig config) {
        List<ServerUrl> advertised = config.addresses().advertisePeers().stream()
                .filter(url -> !OpenPorts.isLocal(url))
                .toList();
        List<String> marks = new ArrayList<>();
        if (!advertised.isEmpty() && !config.addresses().listenPeers().stream().allMatch(OpenPorts::isLocal)) {
            advertised.forEach(url -> marks.add("host " + url.host()));
            networkStack().ifPresent(marks::add);
        }
        config.pod().filter(pod -> !pod.node().isEmpty()).ifPresent(pod -> marks.add("node " + pod.node()));
        // The peer port shows them to anyone.
        return marks.stream()
                .map(mark -> Long.toHexString(MemberIds.member(List.of(mark), "")))
                .toList();
    }

    private static Optional<String> networkStack() {
        try {
            return Optional.of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/net")));
        } catch (IOException _) {
            // Only Linux has them.
            return Optional.empty();
        }
    }
}
