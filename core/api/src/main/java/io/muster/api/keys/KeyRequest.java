package io.muster.api.keys;

import io.muster.keyspace.Failure;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;

/// A request to `/v2/keys`.
public sealed interface KeyRequest {
    /// A write.
    ///
    /// @param recursive as in the request, even if the command ignores it
    /// @param quiet whether to omit the nodes from a successful response; only for PUT and POST
    record Write(KeyCommand command, boolean recursive, boolean quiet) implements KeyRequest {}

    record Fetch(Read read) implements KeyRequest {}

    record Follow(io.muster.keyspace.WatchRequest follow) implements KeyRequest {}

    /// A request with malformed or contradictory fields. The store never gets it.
    record Refused(Failure failure) implements KeyRequest {}
}
