package io.muster.offline.etcd;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys that etcd keeps beside those of clients: the cluster's members and version below `/0`, users and roles
/// below `/2`. Their changes use up the same indices, so each change is carried out as it was, refusals included.
final class SystemKeys {
    private static final Key MEMBERS = Key.of("/0/members");
    private static final Pattern VERSION = Pattern.compile("(\\d{1,2})\\.(\\d{1,2})\\..*");
    private static final Key REMOVED = Key.of("/0/removed_members");

    private final Store store = new Store(1);

    SystemKeys(Tree.Directory root) {
        store.restore(new StoreImage(0, Instant.EPOCH, root, ClusterMembers.NONE, List.of(), Access.NONE));
    }

    /// Carries out a command.
    ///
    /// @return the number of indices that it takes; 0 when it is refused
    int apply(KeyCommand command) {
        long before = store.index();
        store.apply(new Entry(Instant.EPOCH, List.of(command)));
        return Math.toIntExact(store.index() - before);
    }

    /// Carries out a change of the members.
    ///
    /// @return the number of indices that it takes; 0 when it is refused
    int apply(MemberEntry change) throws IOException {
        ClusterMembers members = members();
        boolean isKnown = members.member(change.member()).isPresent();
        boolean isAddition = change.kind() == MemberEntry.ADD || change.kind() == MemberEntry.ADD_LEARNER;
        boolean isTaken = !change.promotes()
                && change.kind() != MemberEntry.REMOVE
                && members.present().values().stream()
                        .filter(member -> member.id() != change.member())
                        .anyMatch(member -> member.peerUrls().stream().anyMatch(change.peerUrls()::contains));
        if (members.removed().contains(change.member()) || isTaken || isKnown == (isAddition && !change.promotes())) {
            return 0;
        }
        Key member = MEMBERS.child(Long.toHexString(change.member()));
        if (change.kind() == MemberEntry.REMOVE) {
            return apply(new Command.Delete(member, true, true))
                    + apply(new Command.Create(REMOVED.child(member.name()), false, "", null));
        }
        // A promotion does not change the addresses, and learners are no business of the keys.
        String addresses =
                change.promotes() ? text(member.child("raftAttributes")) : SystemJson.addresses(change.peerUrls());
        return apply(new Command.Set(member.child("raftAttributes"), false, addresses, null, false));
    }

    /// Adds members and a version without a log entry.
    void load(ClusterMembers members, int version) {
        for (MemberInfo member : members.present().values()) {
            Key key = MEMBERS.child(member.hexId());
            set(key.child("raftAttributes"), SystemJson.addresses(member.peerUrls()));
            set(key.child("attributes"), SystemJson.attributes(member.name(), member.clientUrls()));
        }
        members.removed().forEach(id -> set(REMOVED.child(Long.toHexString(id)), ""));
        set(Key.of("/0/version"), version / 100 + "." + version % 100 + ".0");
    }

    /// Whether the key is below a member that does not exist.
    boolean isOfUnknownMember(Key key) {
        return key.isAtOrBelow(MEMBERS)
                && key.segments().size() > 3
                && node(MEMBERS.child(key.segments().get(2))) == null;
    }

    ClusterMembers members() throws IOException {
        List<MemberInfo> present = new ArrayList<>();
        for (String name : names(MEMBERS)) {
            Key member = MEMBERS.child(name);
            var raft = SystemJson.parse(text(member.child("raftAttributes")));
            var own = SystemJson.parse(text(member.child("attributes")));
            present.add(new MemberInfo(
                    id(name),
                    own.path("name").asText(""),
                    SystemJson.texts(raft.path("peerURLs")),
                    SystemJson.texts(own.path("clientURLs"))));
        }
        List<Long> removed = new ArrayList<>();
        for (String name : names(REMOVED)) {
            removed.add(id(name));
        }
        return ClusterMembers.of(present, removed);
    }

    Access access() throws IOException {
        List<User> users = new ArrayList<>();
        for (String name : names(Key.of("/2/users"))) {
            users.add(SystemJson.user(name, text(Key.of("/2/users").child(name))));
        }
        List<Role> roles = new ArrayList<>();
        for (String name : names(Key.of("/2/roles"))) {
            roles.add(SystemJson.role(name, text(Key.of("/2/roles").child(name))));
        }
        return Access.of(text(Key.of("/2/enabled")).equals("true"), users, roles);
    }

    /// The version of the cluster, as 304 for etcd 3.4; 200 when it is too old to say.
    int version() {
        return version(text(Key.of("/0/version")));
    }

    /// The same for a text such as `3.4.0`.
    static int version(String text) {
        Matcher version = VERSION.matcher(text);
        return version.matches() ? 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) : 200;
    }

    /// All of these keys.
    Tree.Directory root() {
        return store.image().root();
    }

    private void set(Key key, String value) {
        var _ = apply(new Command.Set(key, false, value, null, false));
    }

    static long id(String name) throws IOException {
        try {
            return Long.parseUnsignedLong(name, 16);
        } catch (NumberFormatException e) {
            throw new IOException("a member with the unusable id " + name, e);
        }
    }

    private List<String> names(Key directory) {
        return node(directory) instanceof Tree.Directory found
                ? List.copyOf(found.children().keySet())
                : List.of();
    }

    private String text(Key key) {
        return node(key) instanceof Tree.File file ? file.value() : "";
    }

    private @Nullable Tree node(Key key) {
        Tree node = root();
        for (String name : key.segments()) {
            node = node instanceof Tree.Directory directory
                    ? directory.children().get(name)
                    : null;
            if (node == null) {
                return null;
            }
        }
        return node;
    }
}
