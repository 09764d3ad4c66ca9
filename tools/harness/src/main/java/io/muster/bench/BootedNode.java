package io.muster.bench;

import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.nio.file.Path;

/// A node that `node-agent up` has booted.
///
/// @param portBase its client port; the next three are its peer port and the two ports of etcd 0.4
/// @param root the directory that stands for its disk
public record BootedNode(String name, int portBase, Path root, ServerProcess process) {
    /// The number of consecutive ports of a node.
    public static final int PORTS = 4;

    public V2Client client() {
        return new V2Client("http://127.0.0.1:" + portBase);
    }

    /// The line of the output with the node's plan.
    ///
    /// @throws Eventually.Hopeless when the process ended without one
    public String plan() {
        return process.output()
                .lines()
                .filter(line -> line.contains("plan:"))
                .findFirst()
                .map(line ->
                        line.substring(line.indexOf("plan:") + "plan:".length()).strip())
                .orElseGet(() -> {
                    process.requireAlive();
                    throw new IllegalStateException(name + " has not printed its boot plan yet");
                });
    }
}
