package io.muster.etcdctl;

import io.muster.keyspace.Key;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.offline.Backup;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The keys in the data directory of a member, including hidden ones.
record StoredKeys(Path dataDir, Backup backup) {
    /// What a start on the directory, and an import of it, would bring.
    String report() {
        StoreImage image = backup.image();
        long keys = image.root().size();
        StringBuilder text = new StringBuilder()
                .append("%s: %d keys at index %d\n".formatted(dataDir, keys, image.index()))
                .append(line("users", image.access().users().keySet()))
                .append(line("roles", image.access().roles().keySet()))
                .append(line(
                        "members",
                        image.members().present().values().stream()
                                .map(StoredKeys::name)
                                .toList()));
        omitted().ifPresent(line -> text.append(line + "\n"));
        backup.v3Warning().ifPresent(warning -> text.append("Warning: " + warning + ".\n"));
        backup.v3LoginWarning().ifPresent(warning -> text.append("Warning: " + warning + ".\n"));
        backup.closedBecause()
                .ifPresent(reason -> text.append("The v2 API needs --enable-v2=true, because " + reason + ".\n"));
        return text.append("etcd --data-dir " + dataDir + " continues with ")
                .append(backup.v3Warning().isPresent() ? "the v2 data only.\n" : "all of this.\n")
                .append("An import sets the keys only, and they get new indices.\n")
                .toString();
    }

    /// The warning that an import leaves out etcd's v3 data.
    Optional<String> omitted() {
        return backup.importedV3().map(v3 -> "Warning: an import copies only v2 keys. etcd stored " + v3 + " here.");
    }

    /// The keys as an import takes them. Those that have expired are left out.
    Subtree subtree(Instant now) {
        return branch(backup.keys(), 0, now);
    }

    static Subtree.Branch branch(Tree.Directory directory, long ttl, Instant now) {
        Map<String, Subtree> children = new TreeMap<>(Key.NAME_ORDER);
        directory.children().forEach((name, child) -> {
            Instant end = child.expiration();
            long left =
                    end == null ? 0 : Duration.between(now, end).plusMillis(999).toSeconds();
            if (end == null || left > 0) {
                children.put(
                        name,
                        switch (child) {
                            case Tree.File file -> new Subtree.Leaf(file.value(), left);
                            case Tree.Directory below -> branch(below, left, now);
                        });
            }
        });
        return new Subtree.Branch(children, ttl);
    }

    private static String name(MemberInfo member) {
        return member.name().isEmpty() ? member.hexId() : member.name();
    }

    private static String line(String what, Collection<String> names) {
        return names.isEmpty() ? "" : what + ": " + String.join(", ", names) + "\n";
    }
}
