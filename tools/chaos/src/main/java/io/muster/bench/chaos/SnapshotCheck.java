package io.muster.bench.chaos;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The check that members' snapshots of the same Raft index are identical. They result from the same entries, so
/// every byte must match. Any thread may call it.
final class SnapshotCheck {
    private static final int KEPT = 8;
    // A restore writes this snapshot, from whichever file the operator chose.
    private static final long RESTORED = 1;

    /// The first snapshot of an index.
    private static final class First {
        private final String member;
        private final String name;
        private final Set<String> members = new HashSet<>();
        private byte @Nullable [] bytes;

        private First(String member, String name, byte[] bytes) {
            this.member = member;
            this.name = name;
            this.bytes = bytes;
            members.add(member);
        }
    }

    private final Map<Long, First> byIndex = new TreeMap<>();
    private final Violations violations;

    SnapshotCheck(Violations violations) {
        this.violations = violations;
    }

    /// Adds a member's snapshot.
    ///
    /// @param name the file's name: the Raft index and the term in hexadecimal, joined by a dash
    synchronized void saw(String member, String name, byte[] bytes) {
        long index = Long.parseUnsignedLong(name.substring(0, name.indexOf('-')), 16);
        if (index == RESTORED) {
            return;
        }
        First first = byIndex.get(index);
        if (first == null) {
            byIndex.put(index, new First(member, name, bytes));
            forgetOldBytes();
        } else if (!first.name.equals(name)) {
            violations.add("an entry was applied in two terms: " + first.member + " has the snapshot " + first.name
                    + ", " + member + " has " + name);
        } else if (first.bytes != null) {
            compare(first.member, first.bytes, member, bytes, name);
            first.members.add(member);
        }
    }

    private void compare(String one, byte[] first, String other, byte[] bytes, String name) {
        int at = Arrays.mismatch(first, bytes);
        if (at >= 0) {
            violations.add("two snapshots " + name + ": that of " + other + " (" + bytes.length
                    + " bytes) differs from that of " + one + " (" + first.length + " bytes) from offset " + at
                    + " on:\n  " + excerpt(bytes, at) + "\n  " + excerpt(first, at));
        }
    }

    /// The number of indices with at least two snapshots.
    synchronized long compared() {
        return byIndex.values().stream()
                .filter(first -> first.members.size() > 1)
                .count();
    }

    private void forgetOldBytes() {
        byIndex.values().stream().limit(Math.max(0, byIndex.size() - KEPT)).forEach(old -> old.bytes = null);
    }

    private static String excerpt(byte[] bytes, int at) {
        StringBuilder text = new StringBuilder();
        for (int i = Math.max(0, at - 40); i < Math.min(bytes.length, at + 40); i++) {
            text.append(bytes[i] >= ' ' && bytes[i] < 127 ? (char) bytes[i] : '.');
        }
        return text.toString();
    }
}
