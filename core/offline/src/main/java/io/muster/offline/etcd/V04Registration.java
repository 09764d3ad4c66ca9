package io.muster.offline.etcd;

import io.muster.keyspace.Key;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Tree;
import io.muster.member.cluster.MemberIds;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A machine of a cluster of etcd 0.4, as the hidden tree has it: `etcd=URL&raft=URL` below `/_etcd/machines`.
///
/// @param raftUrl the address for the other machines
/// @param etcdUrl the address for clients
/// @param since the index at which it joined
record V04Registration(String name, String raftUrl, String etcdUrl, long since) {
    private static final Key ALL = Key.of("/_etcd/machines");
    private static final Comparator<V04Registration> BY_AGE = Comparator.comparingLong(V04Registration::since);

    /// The machines in a tree, in the order in which they joined.
    static List<V04Registration> in(Tree.Directory root) {
        Tree directory = root;
        for (String segment : ALL.segments()) {
            if (!(directory instanceof Tree.Directory parent)) {
                return List.of();
            }
            directory = parent.children().get(segment);
        }
        List<V04Registration> machines = new ArrayList<>();
        if (directory instanceof Tree.Directory all) {
            all.children().forEach((name, node) -> {
                if (node instanceof Tree.File file) {
                    machines.add(new V04Registration(
                            name, field("raft", file.value()), field("etcd", file.value()), file.createdIndex()));
                }
            });
        }
        machines.sort(BY_AGE);
        return machines;
    }

    static Key key(String name) {
        return ALL.child(name);
    }

    /// The value of the machine's key.
    static String value(String raftUrl, String etcdUrl) {
        return "etcd=" + encoded(etcdUrl) + "&raft=" + encoded(raftUrl);
    }

    /// The machine as a member. There were no ids, so all members compute them from what none of them ever
    /// changes. A machine that was removed and joined again gets another one.
    MemberInfo member() {
        return new MemberInfo(MemberIds.member(List.of(name), "etcd-0.4-" + since), name, urls(raftUrl), urls(etcdUrl));
    }

    private static List<String> urls(String url) {
        return url.isEmpty() ? List.of() : List.of(url);
    }

    private static String field(String name, String value) {
        for (String field : value.split("&", -1)) {
            if (field.startsWith(name + "=")) {
                return URLDecoder.decode(field.substring(name.length() + 1), StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    // As Go does it, which differs from Java in two characters.
    private static String encoded(String url) {
        return URLEncoder.encode(url, StandardCharsets.UTF_8)
                .replace("*", "%2A")
                .replace("%7E", "~");
    }
}
