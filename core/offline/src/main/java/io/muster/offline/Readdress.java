package io.muster.offline;

import io.muster.http.client.Authority;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.PeerUrl;
import io.muster.storage.MemberIdentity;
import io.muster.storage.PendingAddresses;
import io.muster.storage.StoppedDir;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Changes the peer URLs in a stopped member's data directory. The log and the keys stay as they are.
public final class Readdress {
    private Readdress() {}

    /// Saves the new URLs, and returns all members with the URLs that the next start uses.
    ///
    /// @param list `NAME=URL,...`, where a name may repeat or be a member ID
    /// @throws IllegalArgumentException when the list is malformed or does not fit the members
    public static List<MemberInfo> apply(Path dataDir, String list) throws IOException {
        try (StoppedDir stopped = StoppedDir.ofMember(dataDir)) {
            MemberIdentity identity = stopped.identity();
            Map<Long, List<String>> wanted = parse(list, identity.members());
            PendingAddresses.read(dataDir).changes().forEach(earlier -> wanted.putIfAbsent(earlier.id(), earlier.to()));
            var pending = new PendingAddresses(identity.members().stream()
                    .filter(member -> wanted.containsKey(member.id()))
                    .map(member -> new PendingAddresses.AddressChange(
                            member.id(), member.peerUrls(), Objects.requireNonNull(wanted.get(member.id()))))
                    .toList());
            List<MemberInfo> members = pending.applyTo(identity).members();
            Set<String> used = new HashSet<>();
            for (MemberInfo member : members) {
                for (String url : member.peerUrls()) {
                    if (!used.add(url)) {
                        throw new IllegalArgumentException(
                                "the peer URL " + url + " would be used twice; give each member its own");
                    }
                }
            }
            stopped.saveAddresses(pending);
            return members;
        }
    }

    private static Map<Long, List<String>> parse(String list, List<MemberInfo> members) {
        Map<Long, List<String>> urls = new HashMap<>();
        for (String item : list.split(",", -1)) {
            String[] parts = item.strip().split("=", 2);
            if (parts.length < 2 || parts[0].isEmpty() || !parts[1].contains("://")) {
                throw new IllegalArgumentException(
                        "'" + item + "' is not of the form NAME=http://HOST:PORT or NAME=https://HOST:PORT");
            }
            List<MemberInfo> named = members.stream()
                    .filter(member ->
                            member.name().equals(parts[0]) || member.hexId().equals(parts[0]))
                    .toList();
            if (named.size() != 1) {
                throw new IllegalArgumentException((named.isEmpty() ? "no member has" : "several members have")
                        + " the name '" + parts[0]
                        + "'; omit members that joined after this one stopped, and use a name or an ID of: "
                        + members.stream()
                                .map(member -> (member.name() + " " + member.hexId()).strip() + " " + member.peerUrls())
                                .collect(Collectors.joining(", ")));
            }
            if (Authority.of(URI.create(PeerUrl.check(parts[1]))).orElseThrow().port() > 65_535) {
                throw new IllegalArgumentException("'" + item + "' has an invalid port; use one up to 65535");
            }
            urls.computeIfAbsent(named.getFirst().id(), _ -> new ArrayList<>()).add(parts[1]);
        }
        return urls;
    }
}
