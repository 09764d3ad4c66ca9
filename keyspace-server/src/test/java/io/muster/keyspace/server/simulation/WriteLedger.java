package io.muster.keyspace.server.simulation;

import io.muster.backup.format.BackupObject;
import io.muster.keyspace.server.simulation.Coverage.Item;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Which client writes each object at the target has, and which ones the operator has chosen to drop. That follows from
/// the names of the objects and the logs of their uploaders, and never from what the program records about timelines.
final class WriteLedger {
    private final World world;
    private final WriteTree tree;
    private final NavigableMap<String, Content> objects = new TreeMap<>();
    private final Map<SimulatedHistory, String> uploaders = new HashMap<>();
    private final Map<SimulatedHistory, Long> firstGaps = new HashMap<>();
    private final Map<String, SimulatedHistory> begun = new TreeMap<>();
    private final Map<World, BitSet> choices = new HashMap<>();
    private final Set<String> folders = new HashSet<>();
    private final Set<String> droppedFolders = new HashSet<>();
    // By folder: the end of its timeline when the operator dropped it.
    private final Map<String, Long> droppedThrough = new HashMap<>();
    private final BitSet everHeld = new BitSet();
    private final BitSet announced = new BitSet();
    private final BitSet dropped = new BitSet();
    private boolean provable = true;

    /// What an object has of a log.
    ///
    /// @param first its first entry; 0 for a snapshot
    record Content(@Nullable SimulatedHistory history, long first, long last, BitSet writes) {
        static final Content NONE = new Content(null, 0, 0, new BitSet());
    }

    /// The entries that a folder has now.
    ///
    /// @param history the first that has written to it
    /// @param start the index of its oldest snapshot; the highest possible without one
    /// @param end 0 without snapshots and changes
    record Folder(String name, SimulatedHistory history, long start, long end) {}

    WriteLedger(World world, WriteTree tree) {
        this.world = world;
        this.tree = tree;
    }

    /// What a member of this history uploads under a name.
    Content contentOf(String name, SimulatedHistory history) {
        BackupObject object =
                BackupObject.parse(name.substring(name.lastIndexOf('/') + 1), 0).orElse(null);
        // A timeline that changes its format gets an object without entries at the highest index.
        if (object == null || object.index() >= Long.MAX_VALUE - 1) {
            // A head tells of writes whose objects may never arrive.
            announced.or(tree.last(history).path());
            return new Content(history, -1, -1, new BitSet());
        }
        if (object.index() > history.log().last()) {
            world.found("the object " + name + " has entries that " + history + " has not committed");
        }
        long first = object instanceof BackupObject.Changes changes ? changes.first() : 0;
        BitSet writes = tree.at(history, object.index()).path();
        return new Content(
                history,
                first,
                object.index(),
                first == 0 ? writes : tree.at(history, first - 1).lacking(writes));
    }

    void stored(String name, Content content) {
        SimulatedHistory history = content.history();
        if (history != null && name.matches(".*/(heads|snapshots|changes)/.*|.*/head")) {
            if (begun.putIfAbsent(folderOf(name), history) == null && isOlderThanItsOriginal(folderOf(name), history)) {
                mayLackProof();
            }
            String first = uploaders.computeIfAbsent(history, _ -> folderOf(name));
            if (!first.equals(folderOf(name))) {
                if (Collections.frequency(uploaders.values(), first) > 1) {
                    // The end of that folder may be an entry of another fork.
                    mayLackProof();
                }
                firstGaps.putIfAbsent(
                        history,
                        Math.max(span(first, history).end(), history.origin().index() + 1));
            }
        }
        if (content.last() > 0) {
            world.tell("the target has " + name + " of " + content.history());
            folders.add(folderOf(name));
            everHeld.or(content.writes());
            if (objects.put(name, content) != null) {
                mustHoldAll("replacing " + name);
            }
            // A head announces entries before the first snapshot brings them.
            if (content.last() <= droppedThrough.getOrDefault(folderOf(name), 0L)) {
                giveUp((BitSet) content.writes().clone());
            }
        }
    }

    // Old disk images end at an entry that has expired from their original's timeline, so nothing can be compared.
    private boolean isOlderThanItsOriginal(String folder, SimulatedHistory copy) {
        String historyId = folder.substring(0, folder.lastIndexOf('-'));
        return spans().stream()
                .filter(other -> other.history() != copy && other.name().startsWith(historyId))
                .anyMatch(other -> other.start() <= other.end()
                        && other.start() > copy.log().last());
    }

    void deleted(String name) {
        if (objects.remove(name) != null) {
            world.tell("the target loses " + name);
            world.coverage().count(Item.EXPIRED_OBJECT);
            if (within(folderOf(name)).isEmpty()) {
                world.coverage().count(Item.EXPIRED_TIMELINE);
            }
            mustHoldAll("deleting " + name);
        }
    }

    private void mustHoldAll(String change) {
        BitSet lost = required();
        lost.andNot(held(""));
        if (!lost.isEmpty()) {
            world.found(change + " loses the last copy of " + tree.describe(lost) + ", which nobody has dropped");
        }
    }

    /// The writes in the objects whose names begin like this.
    BitSet held(String prefix) {
        BitSet writes = new BitSet();
        within(prefix).values().forEach(content -> writes.or(content.writes()));
        return writes;
    }

    /// The writes with an effect that the target has had, and that the operator has not dropped.
    BitSet required() {
        BitSet writes = tree.effective(everHeld);
        writes.andNot(dropped);
        return writes;
    }

    /// All that the target has had, with or without an effect.
    BitSet everHeld() {
        return (BitSet) everHeld.clone();
    }

    /// The operator begins a site without these writes.
    void choose(World site, BitSet writes) {
        dropped.or(writes);
        choices.put(site, writes);
    }

    /// The operator gives up the writes that only this timeline and dropped ones have.
    void drop(String timeline, long end) {
        // The branches of a forked folder are not told apart.
        String folder = timeline.replaceFirst("\\..*", "") + "/";
        droppedFolders.add(folder);
        droppedThrough.put(folder, end);
        giveUp(held(folder));
    }

    private void giveUp(BitSet writes) {
        objects.forEach((name, content) -> {
            if (!droppedFolders.contains(folderOf(name))) {
                writes.andNot(content.writes());
            }
        });
        dropped.or(writes);
    }

    /// The program may be unable to prove that a cluster has some writes, and must then report them as lacking.
    void mayLackProof() {
        provable = false;
    }

    /// For each history that has uploaded into several folders, an entry at or before the end of each.
    Map<SimulatedHistory, Long> firstGaps() {
        return firstGaps;
    }

    /// All folders that were ever begun.
    List<Folder> spans() {
        return begun.entrySet().stream()
                .map(each -> span(each.getKey(), each.getValue()))
                .toList();
    }

    private Folder span(String folder, SimulatedHistory history) {
        Collection<Content> contents = within(folder).values();
        return new Folder(
                folder,
                history,
                contents.stream()
                        .filter(each -> each.first() == 0)
                        .mapToLong(Content::last)
                        .min()
                        .orElse(Long.MAX_VALUE),
                contents.stream().mapToLong(Content::last).max().orElse(0));
    }

    /// Whether a state has all that was ever uploaded, except for what its own site began without.
    boolean isUndisputed(WriteNode state, World site) {
        BitSet others = everHeld();
        others.or(announced);
        // The choice is on the disks, which a later history may have lost.
        if (site.histories().all().size() == 1) {
            others.andNot(choices.getOrDefault(site, new BitSet()));
        }
        BitSet own = state.path();
        own.and(dropped);
        return provable && state.lacking(others).isEmpty() && own.isEmpty() && droppedFolders.isEmpty();
    }

    /// The number of folders that have had data.
    int folders() {
        return folders.size();
    }

    /// Whether only one history has uploaded, into one folder with a snapshot and all changes after it.
    boolean isUnbroken() {
        return provable
                && firstGaps.isEmpty()
                && uploaders.size() == 1
                && objects.entrySet().stream()
                        .filter(each -> each.getValue().first() == 0)
                        .anyMatch(each -> reachesEnd(folderOf(each.getKey()), each.getValue()));
    }

    // Names sort by the last entry.
    private boolean reachesEnd(String folder, Content snapshot) {
        long end = snapshot.last();
        for (Content changes : within(folder).values()) {
            if (changes.first() > 0 && changes.first() <= end + 1) {
                end = Math.max(end, changes.last());
            }
        }
        return end >= objects.values().stream().mapToLong(Content::last).max().orElseThrow();
    }

    private Map<String, Content> within(String prefix) {
        return objects.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    private static String folderOf(String name) {
        return name.substring(0, name.indexOf('/') + 1);
    }
}
