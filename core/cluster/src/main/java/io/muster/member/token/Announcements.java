package io.muster.member.token;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.SignedLines;
import io.muster.member.cluster.TokenCredential;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The peer URLs that members have announced for themselves, because no leader could publish them.
///
/// They are only hints. A member has up to two entries, so a copy of its disk does not displace it.
///
/// @param sequence one more than that of the text that this one replaces
/// @param members the oldest entry first
public record Announcements(long clusterId, long sequence, List<MemberInfo> members) {
    /// The largest number of entries.
    public static final int ENTRIES_MAX = 32;

    // It tells this text from a publication, which the same key signs.
    private static final String CLUSTER = "moved-in";

    public Announcements {
        members = List.copyOf(members);
    }

    /// Reads the text without checking its signature; empty when it is malformed.
    public static Optional<Announcements> parse(String text) {
        return SignedLines.parse(
                        text,
                        lines -> new Announcements(
                                Long.parseUnsignedLong(lines.value(CLUSTER), 16),
                                Long.parseLong(lines.value("sequence")),
                                lines.members("member")))
                .filter(found -> found.members.size() <= ENTRIES_MAX);
    }

    /// The text without a signature.
    public SignedLines lines() {
        return SignedLines.EMPTY
                .with(CLUSTER, Long.toHexString(clusterId))
                .with("sequence", Long.toString(sequence))
                .with("member", members);
    }

    /// Whether this cluster has signed the text that these were read from.
    boolean isOf(PublishedCluster cluster, String text) {
        return clusterId == cluster.clusterId() && TokenCredential.isSigned(text, cluster.key());
    }

    /// These entries and a new one, which replaces all but the latest entry of its member.
    public List<MemberInfo> with(MemberInfo entry) {
        List<MemberInfo> own =
                members.stream().filter(member -> member.id() == entry.id()).toList();
        List<MemberInfo> next = new ArrayList<>(members);
        next.removeIf(member -> member.id() == entry.id() && !member.equals(own.getLast()));
        next.add(entry);
        return List.copyOf(next.subList(Math.max(0, next.size() - ENTRIES_MAX), next.size()));
    }
}
