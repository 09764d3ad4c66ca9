package io.muster.keyspace.reboot;

import io.muster.keyspace.Node;
import io.muster.keyspace.wire.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;

/// A group's lock as it lies in the keyspace.
///
/// @param group encoded as in its key; empty for the machines without a group
public record LockStatus(String group, Semaphore semaphore) {
    /// The locks in what was read at [RebootLock#ALL]. What is no lock is left out.
    public static List<LockStatus> below(Node node) {
        List<LockStatus> found = new ArrayList<>();
        collect(node, found);
        return found;
    }

    private static void collect(Node node, List<LockStatus> found) {
        if (node.value() != null && node.key().name().equals("semaphore")) {
            String group = node.key().parent().equals(RebootLock.ALL)
                    ? ""
                    : node.key().parent().name();
            try {
                found.add(new LockStatus(group, SemaphoreJson.read(node.value())));
            } catch (MalformedBytesException _) {
                // somebody else's key
            }
        }
        node.nodes().forEach(child -> collect(child, found));
    }
}
