package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import java.io.IOException;

/// What `node-agent leave` has done to a machine, so that it can continue, and `node-agent join` can undo it. Each fact
/// is an empty file.
public record LeaveRecord(Root root) {
    public enum Fact {
        /// The command has closed the machine to new fleet units.
        CORDONED("leave/cordoned"),
        /// The command has stopped fleet.
        FLEET_STOPPED("leave/fleet-stopped"),
        /// The cluster has confirmed the member's removal.
        REMOVED("leave/removed"),
        /// The member's units do not start.
        LEFT("leave/left");

        final String path;

        Fact(String name) {
            this.path = "/var/lib/muster/" + name;
        }
    }

    public boolean has(Fact fact) throws IOException {
        return root.read(fact.path).isPresent();
    }

    /// Whether `leave` has stopped this unit on purpose.
    public boolean hasStopped(String unit) throws IOException {
        return has(Fact.LEFT)
                && (JobGraph.MEMBERS.contains(unit)
                        || unit.equals(FleetDrain.SERVICE)
                        || unit.equals(FleetDrain.SOCKET));
    }

    public void add(Fact fact) throws IOException {
        root.write(fact.path, Bytes.of(""), 0644, Ownership.ROOT);
    }

    public void remove(Fact fact) throws IOException {
        root.delete(fact.path);
    }
}
