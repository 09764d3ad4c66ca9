package io.muster.api.v2;

import io.muster.common.net.Deadline;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.cluster.JoinProtocol.Candidate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The servers that this member has not let join, because a running member has their name. A cloned machine without
/// data leaves no other trace in the cluster: it stays stopped, and its fleetd reaches no member.
final class RefusedNamesakes {
    // Nothing reports that such a machine was deleted.
    private static final Duration RETENTION = Duration.ofHours(1);

    private record Refused(Candidate candidate, Deadline expiry) {}

    // By the ID of the running member, so that requests cannot enlarge it.
    private final Map<Long, Refused> latest = new ConcurrentHashMap<>();

    void add(Candidate candidate, MemberInfo running) {
        if (!candidate.sharesUrlWith(running)) {
            latest.put(running.id(), new Refused(candidate, Deadline.in(RETENTION)));
        }
    }

    /// Forgets the server at these peer URLs, whose name is no longer taken.
    void remove(Candidate candidate) {
        latest.values().removeIf(refused -> refused.candidate().peerUrls().equals(candidate.peerUrls()));
    }

    List<Problem> findings(List<MemberInfo> members) {
        latest.values()
                .removeIf(refused ->
                        refused.expiry().hasPassed() || members.stream().anyMatch(refused.candidate()::sharesUrlWith));
        return members.stream()
                .flatMap(member ->
                        Stream.ofNullable(latest.get(member.id())).map(refused -> finding(member, refused.candidate())))
                .toList();
    }

    private static Problem finding(MemberInfo member, Candidate candidate) {
        return new Problem(
                false,
                "duplicate-name",
                member.hexId(),
                "the server at " + candidate.peerUrls().getFirst()
                        + " has tried to join with the name of the running member " + candidate.name()
                        + ", as a cloned machine with the same machine ID does",
                "give it its own name or, on a clone, run: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup && reboot. If it is gone, this warning ends within an hour");
    }
}
