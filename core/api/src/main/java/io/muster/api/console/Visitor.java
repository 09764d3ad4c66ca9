package io.muster.api.console;

import io.muster.keyspace.Key;
import io.muster.keyspace.reserved.ReservedAccess;
import java.util.List;

/// The person at a browser. What they may do is decided anew at each question.
public interface Visitor {
    /// The user's name; empty for a guest.
    String name();

    /// The user who has logged in on any page, even if v2 does not know them; empty for none.
    String loggedIn();

    /// Whether access control is on.
    boolean isGuarded();

    /// Whether they may read a node.
    ///
    /// @param below whether to read everything below it, too
    boolean mayRead(Key key, boolean below);

    boolean mayWrite(Key key);

    /// Whether they may write keys in a directory.
    boolean mayWriteIn(Key directory);

    /// What the reserved directories leave to them. The other methods include it.
    ReservedAccess reserved();

    /// The patterns of the keys that they may read.
    List<String> readable();
}
