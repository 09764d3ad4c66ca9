package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A cluster's current members, as it publishes them at its discovery token. They may be outdated.
///
/// The text has one `name=value` line for each fact, and a [TokenCredential] signs it. Unknown lines are ignored.
///
/// @param sequence 1 for the first publication, and one more for each that replaces another
/// @param key the public half of the cluster's credential
/// @param members without client URLs; the name is empty until the member has started
public record PublishedCluster(long clusterId, long sequence, String key, List<MemberInfo> members) {
    /// The name of the key below the token. It is hidden from v2's listings, and is outside v3's `members`.
    public static final String NAME = "_cluster";

    /// The value with which an administrator lets any cluster publish next.
    public static final String RESET = "reset";

    /// The length of the longest text, which is ASCII.
    public static final int BYTES_MAX = 16 << 10;

    private static final String FORMAT = "format=1";

    public PublishedCluster {
        members = members.stream()
                .map(member -> new MemberInfo(member.id(), member.name(), member.peerUrls(), List.of()))
                .toList();
    }

    /// Reads the text without checking its signature; empty when it is malformed.
    public static Optional<PublishedCluster> parse(String text) {
        if (text.length() > BYTES_MAX
                || !text.startsWith(FORMAT + "\n")
                || !text.chars().allMatch(c -> c == '\n' || (c >= ' ' && c <= '~'))) {
            return Optional.empty();
        }
        long clusterId = 0;
        long sequence = 0;
        String key = "";
        List<MemberInfo> members = new ArrayList<>();
        try {
            for (String line : text.lines().toList()) {
                String value = line.substring(line.indexOf('=') + 1);
                switch (line.substring(0, line.length() - value.length())) {
                    case "cluster=" -> clusterId = Long.parseUnsignedLong(value, 16);
                    case "sequence=" -> sequence = Long.parseLong(value);
                    case "key=" -> key = value;
                    case "member=" -> members.add(parseMember(value));
                    default -> {}
                }
            }
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        return clusterId == 0 || sequence < 1 || key.isEmpty() || members.isEmpty()
                ? Optional.empty()
                : Optional.of(new PublishedCluster(clusterId, sequence, key, members));
    }

    private static MemberInfo parseMember(String text) {
        List<String> fields = Arrays.stream(text.split(" ", -1))
                .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
                .toList();
        if (fields.size() < 3) {
            throw new IllegalArgumentException("a member has an ID, a name and peer URLs");
        }
        return new MemberInfo(
                Long.parseUnsignedLong(fields.get(0), 16),
                fields.get(1),
                fields.stream().skip(2).map(PeerUrl::check).toList(),
                List.of());
    }

    /// The text without a signature.
    String toText() {
        StringBuilder text = new StringBuilder(FORMAT + "\n");
        text.append("cluster=").append(Long.toHexString(clusterId)).append('\n');
        text.append("sequence=").append(sequence).append('\n');
        text.append("key=").append(key).append('\n');
        for (MemberInfo member : members) {
            text.append("member=").append(member.hexId()).append(' ').append(encode(member.name()));
            member.peerUrls().forEach(url -> text.append(' ').append(encode(url)));
            text.append('\n');
        }
        return text.toString();
    }

    private static String encode(String field) {
        return URLEncoder.encode(field, StandardCharsets.UTF_8)
                .replace("%3A", ":")
                .replace("%2F", "/");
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
                || members.stream().anyMatch(member -> initial.named(member.name())
                        .filter(first -> first.peerUrls().containsAll(member.peerUrls()))
                        .isPresent());
    }
}
