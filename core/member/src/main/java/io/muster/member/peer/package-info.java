/// The peer port, on which the members of a cluster reach each other.
///
/// One listener per address serves both the links for Raft frames and the peer HTTP API. Frames are bytes
/// here; the member interprets them. This package may use Jetty, and must not know the Raft engine.
@NullMarked
package io.muster.member.peer;

import org.jspecify.annotations.NullMarked;
