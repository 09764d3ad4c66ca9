package io.muster.keyspace.store;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/// The machines in the hidden tree, where clients of etcd 0.4 look for them: `/_etcd/machines/NAME` and
/// `/_etcd/config`. They are written when a member publishes itself, with the same index. Keys that users
/// have written there stay.
record V04Machines(Tree.Directory root, long index, Instant time, ExpiryQueue expiries) {
    private static final Key MACHINES = Key.of("/_etcd/machines");
    private static final Command.Create CONFIG = new Command.Create(
            Key.of("/_etcd/config"), false, "{\"activeSize\":9,\"removeDelay\":1800,\"syncInterval\":5}", null);

    /// The tree with an entry for this member.
    Tree.Directory with(MemberInfo member) {
        Tree.Directory configured = settle(writes(root).create(CONFIG), root);
        if (!isNameable(member)
                || member.clientUrls().isEmpty()
                || member.peerUrls().isEmpty()) {
            return configured;
        }
        String value = "etcd=" + encoded(member.clientUrls().getFirst()) + "&raft="
                + encoded(member.peerUrls().getFirst());
        Command.Set machine = new Command.Set(key(member), false, value, null, false);
        return settle(writes(configured).set(machine), configured);
    }

    private Tree.Directory without(MemberInfo member) {
        return isNameable(member)
                ? settle(
                        new DeleteCommands(root, index, time).delete(new Command.Delete(key(member), false, false)),
                        root)
                : root;
    }

    /// The tree without all members of `before` that are not in `after`.
    Tree.Directory withoutAll(ClusterMembers before, ClusterMembers after) {
        Tree.Directory left = root;
        for (MemberInfo member : before.present().values()) {
            if (after.member(member.id()).isEmpty()) {
                left = new V04Machines(left, index, time, expiries).without(member);
            }
        }
        return left;
    }

    /// The same, but the successor of a removed member keeps its entry, although it may have the same name.
    Tree.Directory afterRemoval(ClusterMembers before, ClusterMembers after, MemberPlan plan) {
        Tree.Directory left = withoutAll(before, after);
        return plan.predecessor(before)
                .filter(old -> after.member(old.id()).isEmpty())
                .flatMap(_ -> after.member(plan.newcomer()))
                .map(new V04Machines(left, index, time, expiries)::with)
                .orElse(left);
    }

    private static boolean isNameable(MemberInfo member) {
        String name = member.name();
        return !name.isEmpty() && !name.contains("/") && !name.equals(".") && !name.equals("..");
    }

    private static Key key(MemberInfo member) {
        return MACHINES.child(member.name());
    }

    private WriteCommands writes(Tree.Directory tree) {
        return new WriteCommands(tree, index, time);
    }

    private Tree.Directory settle(Change change, Tree.Directory before) {
        return switch (change) {
            case Change.Refused _ -> before;
            case Change.Made made -> {
                expiries.follow(made.event());
                yield made.root();
            }
        };
    }

    /// The URL in the encoding of form fields.
    private static String encoded(String url) {
        StringBuilder encoded = new StringBuilder();
        for (byte b : url.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xFF);
            if (c < 0x80 && (Character.isLetterOrDigit(c) || "-_.~".indexOf(c) >= 0)) {
                encoded.append(c);
            } else {
                encoded.append('%').append("%02X".formatted((int) c));
            }
        }
        return encoded.toString();
    }
}
