package io.muster.api.v2;

import io.muster.api.keys.KeyRequest;
import io.muster.http.server.Exchange;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import org.jspecify.annotations.Nullable;

/// What an HTTP request asks of [V2Rights]. A `path` is a key as the client wrote it, because permissions tell
/// `/a` from `/a/`.
sealed interface Need {
    /// Reading or watching a key.
    ///
    /// @param recursive whether it also concerns everything below the key
    record Read(String path, Key key, boolean recursive) implements Need {}

    /// Changing a key.
    ///
    /// @param command null for any change of the key
    record Write(
            String path,
            Key key,
            boolean recursive,
            @Nullable KeyCommand command) implements Need {}

    /// Adding keys to a directory.
    record WriteIn(Key directory) implements Need {}

    /// A route of the administrator, or a part of another route that only the administrator sees.
    ///
    /// @param route the route's declared path
    record Administer(String route, String method) implements Need {
        Administer(Exchange exchange) {
            this(exchange.route().path(), exchange.request().getMethod());
        }
    }

    /// A page that is only for clients with a certificate, on a port where one is optional.
    record Certificate() implements Need {}

    static Need toWrite(Key key) {
        return new Write(key.path(), key, false, null);
    }

    /// Null for a request that is refused for its form.
    static @Nullable Need of(String path, Key key, KeyRequest asked) {
        return switch (asked) {
            case KeyRequest.Write write -> new Write(path, key, write.recursive(), write.command());
            case KeyRequest.Fetch fetch -> new Read(path, key, fetch.read().recursive());
            case KeyRequest.Follow follow -> new Read(path, key, follow.follow().recursive());
            case KeyRequest.Refused _ -> null;
        };
    }
}
