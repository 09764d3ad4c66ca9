package io.muster.keyspace.server.console;

import io.muster.keyspace.Key;
import io.muster.keyspace.server.web.RequestPath;
import io.muster.keyspace.wire.Utf8;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A link to the page of a key.
///
/// @param name what it says
record KeyLink(String name, String href) {
    static final String PREFIX = "/keys";

    static KeyLink to(Key key) {
        return new KeyLink(shown(key.isRoot() ? "/" : key.name()), address(key));
    }

    /// The page of a key.
    static String address(Key key) {
        return key.isRoot() ? PREFIX : new RequestPath(PREFIX + key.path()).location();
    }

    /// The directories around a key, from the root; empty for the root.
    static List<KeyLink> wayTo(Key key) {
        List<KeyLink> way = new ArrayList<>();
        for (Key here = key; !here.isRoot(); here = here.parent()) {
            way.addFirst(to(here.parent()));
        }
        return way;
    }

    /// Text that may have any bytes, as a page can have it.
    static String shown(String text) {
        return Utf8.withoutLoneSurrogates(text);
    }

    /// The beginning of a value, which may be long, as a page can have it.
    static String begin(@Nullable String value, int length) {
        if (value == null) {
            return "";
        }
        return value.length() <= length ? shown(value) : shown(value.substring(0, length)) + " …";
    }
}
