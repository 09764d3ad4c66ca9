/// The replicated keyspace of one member, and what the member's other parts build on: its settings, machine, links and
/// clock. `StoredState`, `LogReplay` and `LogWalk` rebuild the same state without a running member.
@NullMarked
package io.muster.member.replica;

import org.jspecify.annotations.NullMarked;
