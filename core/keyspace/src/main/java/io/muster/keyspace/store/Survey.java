package io.muster.keyspace.store;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.Node;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The keyspace for people who look around in it, as it was at one moment. Every answer has a limit, and takes
/// no longer because there are a million other keys. Hidden keys are only found by their own names.
public final class Survey {
    /// The longest path that is certain to be listed. Of longer ones that begin alike, some may be skipped.
    public static final int PATH_CHARS_MAX = 4 << 10;

    // Each row repeats its directory's path, so rows are limited by length as well as by number.
    private static final int ROWS_CHARS_MAX = 32 << 10;
    private static final int SEARCHED_CHARS_MAX = 128 << 20;

    private final Tree.Directory root;
    private final Instant now;
    private final Supplier<List<HistorySlot>> history;

    Survey(Tree.Directory root, Instant now, Supplier<List<HistorySlot>> history) {
        this.root = root;
        this.now = now;
        this.history = history;
    }

    /// A part of a directory.
    ///
    /// @param rows in the order of their names
    /// @param size the number of all keys directly in the directory, with the hidden ones
    /// @param next the name to go on after; empty at the end
    public record Listing(List<Row> rows, int size, String next) {}

    /// A key in a list.
    ///
    /// @param size the number of keys directly in it; 0 for a file
    public record Row(Node node, int size) {}

    /// The matches of a search.
    ///
    /// @param looked the number of keys that were compared
    /// @param next the key to go on after; null at the end
    public record Findings(List<Row> rows, int looked, Optional<Key> next) {}

    /// The same tree without these nodes. The remembered changes still include theirs.
    public Survey without(List<Key> omitted) {
        return new Survey(Lookup.omit(root, omitted), now, history);
    }

    /// The directories closest to the root, level by level, including hidden ones.
    ///
    /// @param limit the most keys that are looked at
    public List<Key> upperDirectories(int limit) {
        List<Map.Entry<Key, Tree.Directory>> found = new ArrayList<>(List.of(Map.entry(Key.ROOT, root)));
        int left = limit;
        for (int next = 0; next < found.size() && left > 0; next++) {
            Key parent = found.get(next).getKey();
            var children = found.get(next).getValue().children().entrySet().iterator();
            // One large directory must leave room for the others.
            for (int share = Math.max(1, left / 4); share > 0 && children.hasNext(); share--, left--) {
                Map.Entry<String, Tree> child = children.next();
                if (child.getValue() instanceof Tree.Directory directory
                        && parent.path().length() + child.getKey().length() < PATH_CHARS_MAX) {
                    found.add(Map.entry(parent.child(child.getKey()), directory));
                }
            }
        }
        return found.stream().skip(1).map(Map.Entry::getKey).toList();
    }

    /// The node alone, without what is in it.
    public Optional<Row> find(Key key) {
        return Lookup.find(root, key) instanceof Lookup.Found found
                ? Optional.of(row(key, found.node()))
                : Optional.empty();
    }

    /// Counts the keys and directories below a directory, and 1 for a file. Unlike the rest, the count takes time
    /// in proportion to its result. It holds only that part of the tree.
    public LongSupplier counter(Key key) {
        return switch (Lookup.find(root, key)) {
            case Lookup.Found(Tree.Directory directory) -> directory::size;
            case Lookup.Found(Tree.File _) -> () -> 1;
            case Lookup.Missing _, Lookup.Blocked _ -> () -> 0;
        };
    }

    /// The first keys of a directory whose names come after another one.
    ///
    /// @param directory must be one
    public Listing list(Key directory, String after, int limit) {
        if (!(Lookup.find(root, directory) instanceof Lookup.Found(Tree.Directory found))) {
            throw new IllegalArgumentException("not a directory: " + directory);
        }
        List<Row> rows = new ArrayList<>();
        long chars = 0;
        var rest = after.isEmpty() ? found.children() : found.children().tailMap(after, false);
        for (Map.Entry<String, Tree> child : rest.entrySet()) {
            if (isHidden(child)) {
                continue;
            }
            if (rows.size() == limit || chars > ROWS_CHARS_MAX) {
                return new Listing(
                        rows,
                        found.children().size(),
                        cursor(rows.getLast().node().key().name()));
            }
            Key key = directory.child(child.getKey());
            chars += key.path().length();
            rows.add(row(key, child.getValue()));
        }
        return new Listing(rows, found.children().size(), "");
    }

    /// The keys below a directory whose path from there on contains a text, whatever its letters' case.
    ///
    /// @param directory must be one
    /// @param limit the most matches
    /// @param patience the most keys that are compared
    public Findings search(Key directory, String text, Optional<Key> after, int limit, int patience) {
        TreeSearch search = new TreeSearch(directory, text);
        List<Row> rows = new ArrayList<>();
        int looked = 0;
        long chars = 0;
        long searchedChars = 0;
        Key last = directory;
        Iterator<Map.Entry<Key, Tree>> keys = search.from(root, after);
        while (keys.hasNext()) {
            if (rows.size() == limit
                    || looked == patience
                    || chars > ROWS_CHARS_MAX
                    || searchedChars > SEARCHED_CHARS_MAX) {
                return new Findings(rows, looked, Optional.of(Key.of(cursor(last.path()))));
            }
            Map.Entry<Key, Tree> each = keys.next();
            last = each.getKey();
            looked++;
            searchedChars += last.path().length();
            if (!last.isHidden() && search.matches(last)) {
                chars += last.path().length();
                rows.add(row(last, each.getValue()));
            }
        }
        return new Findings(rows, looked, Optional.empty());
    }

    /// The remembered changes of a key and of all below it, latest first.
    public List<Event> changes(Key key) {
        List<HistorySlot> slots = history.get();
        List<Event> changes = new ArrayList<>();
        for (HistorySlot slot : slots.reversed()) {
            Event event = slot.event();
            if (event != null && !slot.isUsageMark() && concerns(event, key)) {
                changes.add(event);
            }
        }
        return changes;
    }

    /// Whether any key but a [companion][LockKeys] has ever changed, hidden or not. Restores keep this fact.
    public boolean hasChanges() {
        return history.get().stream().anyMatch(HistorySlot::showsUse);
    }

    /// Whether the directories of locks and elections have a file that is not a [companion][LockKeys]. This takes
    /// time in proportion to the number of their names.
    public boolean hasLockEntries() {
        Deque<Map.Entry<String, Tree>> left = new ArrayDeque<>();
        for (Key directory : LockKeys.DIRECTORIES) {
            if (Lookup.find(root, directory) instanceof Lookup.Found(Tree node)) {
                left.add(Map.entry(directory.name(), node));
            }
        }
        while (!left.isEmpty()) {
            Map.Entry<String, Tree> next = left.remove();
            if (next.getValue() instanceof Tree.Directory directory) {
                left.addAll(directory.children().entrySet());
            } else if (!LockKeys.isCompanionName(next.getKey())) {
                return true;
            }
        }
        return false;
    }

    // A cursor must fit in a URL. The last code point sorts after every continuation of a shortened one.
    private static String cursor(String last) {
        return last.length() <= PATH_CHARS_MAX
                ? last
                : last.substring(0, last.offsetByCodePoints(PATH_CHARS_MAX - 1, 1))
                        + Character.toString(Character.MAX_CODE_POINT);
    }

    // The end of a directory is the end of what was in it.
    private static boolean concerns(Event event, Key key) {
        Key changed = event.node().key();
        return (changed.isAtOrBelow(key) && !isHiddenBelow(changed, key))
                || (key.isAtOrBelow(changed)
                        && event.prevNode() != null
                        && event.prevNode().dir());
    }

    static boolean isHiddenBelow(Key key, Key directory) {
        int start = directory.isRoot() ? 0 : directory.path().length();
        return key.path().indexOf("/_", start) >= 0;
    }

    static boolean isHidden(Map.Entry<String, Tree> child) {
        return child.getKey().startsWith("_");
    }

    private Row row(Key key, Tree node) {
        int size =
                node instanceof Tree.Directory directory ? directory.children().size() : 0;
        return new Row(NodeView.alone(key, node, now), size);
    }
}
