package io.muster.member.doctor;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.MemberStores;
import java.util.List;
import java.util.stream.Collectors;

/// The check for cloned machines. A fleetd whose machine ID is taken keeps a key with both addresses alive.
final class MachineIdCheck {
    private static final String DUPLICATES = "/_coreos.com/fleet/duplicates";
    private static final int LISTED_MAX = 10;
    private static final int VALUE_MAX = 120;

    private MachineIdCheck() {}

    static List<Problem> of(MemberStores member) {
        List<Node> duplicates = !member.isPartial() && member.look(Key.of(DUPLICATES)) instanceof Event event
                ? event.node().nodes()
                : List.of();
        if (duplicates.isEmpty()) {
            return List.of();
        }
        // The diagnosis needs no user, so it shows only what a guest may read.
        boolean reserved = member.reserved().stream().anyMatch(Key.of(DUPLICATES)::isAtOrBelow);
        String details = duplicates.stream()
                .filter(_ -> !reserved)
                .filter(node -> !member.access().enabled()
                        || member.access()
                                .allowsGuest(DUPLICATES + "/" + node.key().name(), false))
                .limit(LISTED_MAX)
                .map(node -> node.key().name() + " at " + node.value())
                .map(text -> text.substring(0, Math.min(text.length(), VALUE_MAX)))
                .collect(Collectors.joining("; "));
        return List.of(
                new Problem(
                        true,
                        "machine-id",
                        "",
                        "fleet machines have a duplicate machine ID, and the later one runs no units: "
                                + (details.isEmpty()
                                        ? "their addresses are in the v2 keys below " + DUPLICATES
                                        : details),
                        "on the later machine, run: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup && reboot"));
    }
}
