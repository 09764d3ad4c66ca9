package io.muster.keyspace.store;

import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The waiting watches by path, and the rule that selects the watches for an event. Guarded by the
/// [WatchHub]'s lock.
final class WatchTable {
    private final NavigableMap<String, Set<LiveWatch>> byPath = new TreeMap<>();
    private int count;

    int count() {
        return count;
    }

    void add(LiveWatch watch) {
        byPath.computeIfAbsent(watch.path(), _ -> new LinkedHashSet<>()).add(watch);
        count++;
    }

    /// Removes a watch, if it is in the table.
    void remove(LiveWatch watch) {
        Set<LiveWatch> there = byPath.get(watch.path());
        if (there != null && there.remove(watch)) {
            count--;
            if (there.isEmpty()) {
                byPath.remove(watch.path());
            }
        }
    }

    List<LiveWatch> removeAll() {
        List<LiveWatch> all = new ArrayList<>(count);
        byPath.values().forEach(all::addAll);
        byPath.clear();
        count = 0;
        return all;
    }

    /// The watches for an event, in the order in which to notify them. Long polls among them are removed from
    /// the table. A stream may appear twice.
    ///
    /// @param before the tree before the event
    List<LiveWatch> take(Event event, Tree.Directory before) {
        List<LiveWatch> taken = new ArrayList<>();
        if (count == 0) {
            return taken;
        }
        Key key = event.node().key();
        String path = key.path();
        if (isRemoval(event.action())) {
            takeRemoved(key, event, before, taken);
        }
        watchedAbove(path).forEach(ancestor -> takeAncestors(ancestor, event, taken));
        takeAll(path, event, taken);
        return taken;
    }

    // Watches below a removed directory are notified if their node existed, deeper ones first. Watches on the
    // removed key itself are selected here and again with its ancestors. So a stream on it gets the event
    // twice, as in etcd.
    private void takeRemoved(Key key, Event event, Tree.Directory before, List<LiveWatch> taken) {
        List<String> below =
                List.copyOf(PathRange.below(byPath, key).descendingMap().keySet());
        for (String path : below) {
            if (Lookup.find(before, new Key(path)) instanceof Lookup.Found) {
                takeAll(path, event, taken);
            }
        }
        takeAll(key.path(), event, taken);
    }

    // From the root down. Only watched paths are examined, because a key may have a thousand long ancestors.
    private Iterable<String> watchedAbove(String path) {
        Deque<String> ancestors = new ArrayDeque<>();
        String before = byPath.lowerKey(path);
        while (before != null) {
            int common = commonLength(before, path);
            if (before.length() == 1 || (common == before.length() && path.charAt(common) == '/')) {
                ancestors.push(before);
                before = byPath.lowerKey(before);
            } else {
                // The levels in between are not watched, so this continues with the longest common ancestor.
                int slash = path.lastIndexOf('/', common);
                before = byPath.floorKey(slash == 0 ? "/" : path.substring(0, slash));
            }
        }
        return ancestors;
    }

    private static int commonLength(String a, String b) {
        int most = Math.min(a.length(), b.length());
        int length = 0;
        while (length < most && a.charAt(length) == b.charAt(length)) {
            length++;
        }
        return length;
    }

    private void takeAncestors(String ancestor, Event event, List<LiveWatch> taken) {
        Set<LiveWatch> there = byPath.get(ancestor);
        if (there != null && !isHiddenBelow(ancestor, event.node().key().path())) {
            takeFrom(there.stream().filter(LiveWatch::recursive).toList(), event, taken);
        }
    }

    private void takeAll(String path, Event event, List<LiveWatch> taken) {
        Set<LiveWatch> there = byPath.get(path);
        if (there != null) {
            takeFrom(List.copyOf(there), event, taken);
        }
    }

    private void takeFrom(List<LiveWatch> concerned, Event event, List<LiveWatch> taken) {
        for (LiveWatch watch : concerned) {
            if (watch.wants(event)) {
                taken.add(watch);
                if (!watch.stream()) {
                    remove(watch);
                }
            }
        }
    }

    private static boolean isHiddenBelow(String ancestor, String path) {
        return path.indexOf("/_", ancestor.length() == 1 ? 0 : ancestor.length()) >= 0;
    }

    private static boolean isRemoval(Action action) {
        return switch (action) {
            case DELETE, COMPARE_AND_DELETE, EXPIRE -> true;
            case GET, CREATE, SET, UPDATE, COMPARE_AND_SWAP -> false;
        };
    }
}
