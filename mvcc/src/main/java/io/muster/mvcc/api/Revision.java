package io.muster.mvcc.api;

import io.muster.grpc.v3.Event;
import java.util.List;

/// The changes of one revision, in the order of its transaction.
///
/// @param events with `prev_kv` if the key existed before
/// @param omitted whether the events are left out because of their size, and must be read from the history
public record Revision(long number, List<Event> events, boolean omitted) {
    public Revision(long number, List<Event> events) {
        this(number, events, false);
    }
}
