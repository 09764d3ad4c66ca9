package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.offline.OldMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The comparison of a followed member's copy with what the member itself tells. Both go on meanwhile, so each
/// answer is compared with the copy as of the index of that answer.
record CopyCheck(OldMember member, OldServer server) {
    private static final int TRIES = 5;
    private static final long PAUSE_MILLIS = 200;

    /// The result in one line.
    String run() throws IOException, CommandFailure, InterruptedException {
        for (int left = TRIES; left > 0; left--) {
            List<Key> keys = new ArrayList<>(List.of(Key.ROOT));
            addHidden(Key.ROOT, member.image().root(), keys);
            member.remember();
            List<OldServer.Told> told = new ArrayList<>();
            for (Key key : keys) {
                told.add(server.read(key));
            }
            Set<Long> indices = told.stream().map(OldServer.Told::index).collect(Collectors.toSet());
            // A follower has an entry in its log a moment after the clients of the leader have their answer.
            Thread.sleep(PAUSE_MILLIS);
            member.readOn();
            Map<Long, Tree.Directory> copies = new HashMap<>(member.recall(indices));
            if (copies.keySet().containsAll(indices)) {
                return compare(told, copies);
            }
        }
        return "not verified: the log and " + server.url() + " have no index in common";
    }

    private String compare(List<OldServer.Told> told, Map<Long, Tree.Directory> copies) {
        KeyDifferences differences = new KeyDifferences();
        for (OldServer.Told each : told) {
            differences.compare(each.key(), copies.get(each.index()), each.node());
        }
        return differences.summary(server.url(), told.getFirst().index());
    }

    // A listing omits hidden keys, so they have to be asked for by name.
    private static void addHidden(Key at, Tree.Directory directory, List<Key> hidden) {
        directory.children().forEach((name, child) -> {
            Key key = at.child(name);
            if (key.isHidden()) {
                hidden.add(key);
            }
            if (child instanceof Tree.Directory below) {
                addHidden(key, below, hidden);
            }
        });
    }
}
