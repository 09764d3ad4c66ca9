/// The types of the v2 keyspace protocol: keys, commands, reads, events and errors, and the interface to a
/// keyspace.
///
/// Nothing here does IO, starts a thread or reads a clock. `store` contains the deterministic state machine,
/// and `wire` the encodings. Servers and clients exchange only these types.
@NullMarked
package io.muster.keyspace;

import org.jspecify.annotations.NullMarked;
