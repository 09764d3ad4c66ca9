package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import java.util.List;
import java.util.Optional;

/// A cluster's current members, as it publishes them at its discovery token. They may be outdated.
///
/// @param sequence 1 for the first publication, and one more for each that replaces another
/// @param key the public half of the cluster's credential
/// @param members without client URLs; the name is empty until the member has started
public record PublishedCluster(long clusterId, long sequence, String key, List<MemberInfo> members) {
    /// The name of the key below the token. It is hidden from v2's listings, and is outside v3's `members`.
    public static final String NAME = "_cluster";

    /// The value with which an administrator lets any cluster publish next.
    public static final String RESET = "reset";

    public PublishedCluster {
        members = members.stream()
                .map(member -> new MemberInfo(member.id(), member.name(), member.peerUrls(), List.of()))
                .toList();
    }

    /// Reads the text without checking its signature; empty when it is malformed.
    public static Optional<PublishedCluster> parse(String text) {
        return SignedLines.parse(
                        text,
                        lines -> new PublishedCluster(
                                Long.parseUnsignedLong(lines.value("cluster"), 16),
                                Long.parseLong(lines.value("sequence")),
                                lines.value("key"),
                                lines.members("member")))
                .filter(found -> found.clusterId != 0 && found.sequence > 0 && !found.members.isEmpty());
    }

    /// Adds the history of the cluster that publishes these lines.
    public static SignedLines withHistory(SignedLines lines, long history) {
        return lines.with("history", Long.toHexString(history));
    }

    /// The history that has published a text; 0 if it names none, as those of 0.3.0.
    public static long historyIn(String text) {
        return SignedLines.parse(text, lines -> Long.parseUnsignedLong(lines.value("history"), 16))
                .orElse(0L);
    }

    /// The text without a signature.
    public SignedLines lines() {
        return SignedLines.EMPTY
                .with("cluster", Long.toHexString(clusterId))
                .with("sequence", Long.toString(sequence))
                .with("key", key)
                .with("member", members);
    }

    /// The peer URLs of all members.
    public List<String> peerUrls() {
        return members.stream()
                .flatMap(member -> member.peerUrls().stream())
                .distinct()
                .toList();
    }

    /// Whether a running cluster is this one. One that was restored in its place has another ID, and may not publish.
    public boolean describes(RunningCluster running) {
        return running.clusterId() == clusterId
                || running.members().stream()
                        .anyMatch(member -> !member.name().isEmpty()
                                && members.stream()
                                        .anyMatch(own -> own.name().equals(member.name())
                                                && own.peerUrls().equals(member.peerUrls())));
    }

    /// Whether these initial members have bootstrapped this cluster. A restored cluster has another ID, so a member
    /// with the name and peer URLs of one of them counts too.
    public boolean descendsFrom(InitialCluster initial) {
        return clusterId == initial.clusterId()
                || clusterId == MemberIds.successor(initial.clusterId())
                || members.stream().anyMatch(member -> initial.named(member.name())
                        .filter(first -> first.peerUrls().containsAll(member.peerUrls()))
                        .isPresent());
    }
}
