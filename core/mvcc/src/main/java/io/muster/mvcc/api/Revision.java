package io.muster.mvcc.api;

import io.muster.grpc.v3.Event;
import java.util.List;

/// The changes of one revision, in the order of its transaction.
///
/// @param withPrevKv whether an event has `prev_kv` if its key existed before
public record Revision(long number, List<Event> events, boolean withPrevKv) {
    public Revision(long number, List<Event> events) {
        this(number, events, true);
    }
}
