package io.muster.keyspace.reboot;

import io.muster.keyspace.Node;
import io.muster.keyspace.wire.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;

/// A group's lock as it lies in the keyspace.
///
/// @param group encoded as in its key; empty for the machines without a group
public record LockStatus(String group, Semaphore semaphore) {
    // Several times what the locks of thousands of rebooting machines need.
    private static final int TOTAL_CHARS_MAX = 4 * SemaphoreJson.CHARS_MAX;

    /// The locks in what was read at [RebootLock#ALL]. What is no lock, or exceeds the size limits, is left out.
    public static List<LockStatus> below(Node node) {
        List<LockStatus> found = new ArrayList<>();
        collect(node, found, TOTAL_CHARS_MAX);
        return found;
    }

    // Returns how many characters may still be parsed.
    private static int collect(Node node, List<LockStatus> found, int allowed) {
        int left = allowed;
        if (node.value() != null
                && node.value().length() <= left
                && node.key().name().equals("semaphore")) {
            String group = node.key().parent().equals(RebootLock.ALL)
                    ? ""
                    : node.key().parent().name();
            try {
                found.add(new LockStatus(group, SemaphoreJson.read(node.value())));
                left -= node.value().length();
            } catch (MalformedBytesException _) {
                // somebody else's key
            }
        }
        for (Node child : node.nodes()) {
            left = collect(child, found, left);
        }
        return left;
    }
}
