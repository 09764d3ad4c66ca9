package io.muster.mvcc.api;

import io.muster.grpc.v3.Event;
import java.util.List;

/// The changes of one revision, in the order of its transaction.
///
/// @param events with `prev_kv` if the key existed before
public record Revision(long number, List<Event> events) {}
