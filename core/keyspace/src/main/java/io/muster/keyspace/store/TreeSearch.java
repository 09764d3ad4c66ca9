package io.muster.keyspace.store;

import io.muster.keyspace.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;

/// A walk through all keys below a directory, each before those in it, that may begin after any of them.
final class TreeSearch {
    private final Key directory;
    private final String text;

    TreeSearch(Key directory, String text) {
        this.directory = directory;
        this.text = text.toLowerCase(Locale.ROOT);
    }

    boolean matches(Key key) {
        int start = directory.isRoot() ? 1 : directory.path().length() + 1;
        return key.path().substring(start).toLowerCase(Locale.ROOT).contains(text);
    }

    Iterator<Map.Entry<Key, Tree>> from(Tree.Directory root, Optional<Key> after) {
        Walk walk = new Walk();
        Key below = after.filter(key -> key.isAtOrBelow(directory)).orElse(directory);
        walk.enter(root, below);
        return walk;
    }

    /// The directories on the way, each with its keys that are still to come.
    private final class Walk implements Iterator<Map.Entry<Key, Tree>> {
        /// @param length of the directory's path, which is a prefix of `path`
        private record Level(int length, Iterator<Map.Entry<String, Tree>> rest) {}

        private final Deque<Level> way = new ArrayDeque<>();

        // One path for all levels. A path for each would grow with the square of the depth.
        private String path = "/";

        /// Goes down to a key, which need not exist any more; what comes before it is left out.
        void enter(Tree.Directory root, Key begin) {
            Tree node = root;
            Key key = Key.ROOT;
            path = begin.path();
            List<String> segments = begin.segments();
            for (int i = 0; i <= segments.size(); i++) {
                if (!(node instanceof Tree.Directory here)) {
                    return;
                }
                boolean isLast = i == segments.size();
                if (key.isAtOrBelow(directory)) {
                    var rest = isLast ? here.children() : here.children().tailMap(segments.get(i), false);
                    way.push(new Level(key.path().length(), rest.entrySet().iterator()));
                }
                if (isLast) {
                    return;
                }
                Tree child = here.child(segments.get(i));
                if (child == null) {
                    return;
                }
                node = child;
                key = key.child(segments.get(i));
            }
        }

        @Override
        public boolean hasNext() {
            while (!way.isEmpty() && !way.peek().rest().hasNext()) {
                way.pop();
            }
            return !way.isEmpty();
        }

        @Override
        public Map.Entry<Key, Tree> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Level level = way.element();
            Map.Entry<String, Tree> child = level.rest().next();
            path = (level.length() == 1 ? "" : path.substring(0, level.length())) + "/" + child.getKey();
            if (child.getValue() instanceof Tree.Directory inner && !Survey.isHidden(child)) {
                way.push(new Level(path.length(), inner.children().entrySet().iterator()));
            }
            return Map.entry(new Key(path), child.getValue());
        }
    }
}
