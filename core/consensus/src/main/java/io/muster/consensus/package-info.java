/// The interface to the Raft engine, and its implementation with MicroRaft.
///
/// A member constructs `MicroRaftEngine` and then uses only `RaftEngine`. No other package imports MicroRaft.
@NullMarked
package io.muster.consensus;

import org.jspecify.annotations.NullMarked;
