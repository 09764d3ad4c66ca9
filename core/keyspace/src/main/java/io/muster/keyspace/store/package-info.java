/// The deterministic state machine: a persistent tree, its index, expirations and history, and the watches on
/// it.
///
/// The state depends only on the applied entries, so equal entries give equal stores on every member. The
/// time is part of an entry. One thread applies entries; any thread reads and watches. This package has no
/// IO, no clock and no threads, and does not use `wire`.
@NullMarked
package io.muster.keyspace.store;

import org.jspecify.annotations.NullMarked;
