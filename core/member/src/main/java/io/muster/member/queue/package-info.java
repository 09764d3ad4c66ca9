/// The queues in which writes and linearizable reads wait for Raft.
@NullMarked
package io.muster.member.queue;

import org.jspecify.annotations.NullMarked;
