/// The interface to the Raft engine, and its implementation with MicroRaft.
///
/// The rest of a member uses only `RaftEngine`. Everything that names MicroRaft is in this package.
@NullMarked
package io.muster.consensus;

import org.jspecify.annotations.NullMarked;
