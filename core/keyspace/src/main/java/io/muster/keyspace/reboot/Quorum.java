package io.muster.keyspace.reboot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Whether the keyspace goes on when one more machine reboots.
///
/// @param targetSize the number of voters that the cluster is meant to have
public record Quorum(List<Member> members, int targetSize) {
    /// A member of the keyspace.
    ///
    /// @param isHere whether it runs on the machine that wants to reboot
    /// @param refusedByTls whether TLS has kept the check from it, so that it may run although it is not up
    public record Member(String id, String name, boolean isUp, boolean isHere, boolean refusedByTls) {
        public Member(String id, String name, boolean isUp, boolean isHere) {
            this(id, name, isUp, isHere, false);
        }

        /// On CoreOS a member has the id of its machine as its name.
        private boolean runsOn(String machine, Map<String, Set<String>> notes) {
            return name.equals(machine) || notes.getOrDefault(machine, Set.of()).contains(id);
        }
    }

    public Quorum {
        members = List.copyOf(members);
    }

    public Quorum(List<Member> members) {
        this(members, members.size());
    }

    /// The ids of the members on the machine that wants to reboot.
    List<String> here() {
        return members.stream().filter(Member::isHere).map(Member::id).toList();
    }

    /// The reason why a machine must not reboot now.
    ///
    /// @param others the machines that reboot already
    /// @param notes the ids of members by their machine, as far as known
    Optional<String> objection(Set<String> others, String machine, Map<String, Set<String>> notes) {
        Set<String> down = new TreeSet<>();
        Set<String> awaited = new TreeSet<>();
        int left = members.size();
        int own = 0;
        for (Member member : members) {
            List<String> hosts =
                    others.stream().filter(other -> member.runsOn(other, notes)).toList();
            awaited.addAll(hosts);
            if (!hosts.isEmpty()) {
                left--;
            } else if (!member.isUp()) {
                down.add(member.name());
            } else if (member.isHere() || member.runsOn(machine, notes)) {
                own++;
            }
        }
        if (!down.isEmpty()) {
            boolean refused =
                    members.stream().anyMatch(member -> member.refusedByTls() && down.contains(member.name()));
            return Optional.of("member " + String.join(", ", down) + " of the keyspace is "
                    + (refused
                            ? "down or cut off by TLS: etcdctl doctor names the cause, such as a wrong clock"
                            : "down: wait for it, start it, or remove it from the cluster"));
        }
        // A cluster that is meant to have one or two voters must reboot without a quorum.
        if (own > 0 && members.size() == 2 && targetSize > 2) {
            return Optional.of(
                    "the keyspace has 2 of its " + targetSize
                            + " members, and needs both: wait until another one votes, or see etcdctl doctor to keep this size");
        }
        int needed = members.size() / 2 + 1;
        return !awaited.isEmpty() && own > 0 && left - own < needed
                ? Optional.of("the keyspace needs " + needed + " of its " + members.size() + " members: wait until "
                        + String.join(", ", awaited) + " is back")
                : Optional.empty();
    }
}
