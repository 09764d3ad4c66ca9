package io.muster.api.console;

import io.muster.common.admission.Nesting;
import io.muster.http.page.Excerpt;
import io.muster.http.server.RequestPath;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Survey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A link to the page of a key.
///
/// @param name what it says
record KeyLink(String name, String href) {
    static final String PREFIX = "/keys";

    private static final int WAY_MAX = 10;

    static KeyLink to(Key key) {
        return new KeyLink(shown(key.isRoot() ? "/" : key.name()), address(key));
    }

    /// Why a key has no page; empty if it has one.
    static Optional<String> excess(Key key) {
        int length = key.path().length();
        if (key.depth() > Nesting.KEY_LEVELS_MAX) {
            return Optional.of("The key has " + key.depth() + " levels. The limit is " + Nesting.KEY_LEVELS_MAX + ".");
        }
        return length > Survey.PATH_CHARS_MAX
                ? Optional.of("The console is limited to keys of " + Survey.PATH_CHARS_MAX
                        + " characters. Use etcdctl for longer ones.")
                : Optional.empty();
    }

    /// The page of a key. For a key that is too long, a page that says so.
    static String address(Key key) {
        String path = key.path();
        String linked = path.length() > Survey.PATH_CHARS_MAX ? path.substring(0, Survey.PATH_CHARS_MAX) + "…" : path;
        return key.isRoot() ? PREFIX : new RequestPath(PREFIX + linked).location();
    }

    /// The root and the nearest directories around a key; empty for the root. One link stands for all others, because
    /// each link repeats the path.
    static List<KeyLink> wayTo(Key key) {
        if (key.isRoot()) {
            return List.of();
        }
        List<KeyLink> way = new ArrayList<>();
        Key here = key.parent();
        while (!here.isRoot() && way.size() < WAY_MAX) {
            way.addFirst(to(here));
            here = here.parent();
        }
        if (!here.isRoot()) {
            way.addFirst(new KeyLink("…", address(here)));
        }
        way.addFirst(to(Key.ROOT));
        return way;
    }

    /// A path or name, as a page can have it.
    static String shown(String path) {
        return Excerpt.of(path, Survey.PATH_CHARS_MAX);
    }
}
