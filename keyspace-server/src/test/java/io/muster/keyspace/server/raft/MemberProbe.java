package io.muster.keyspace.server.raft;

import io.muster.keyspace.server.raft.engine.LogProbe;

/// A look into members, for simulations.
public final class MemberProbe {
    private MemberProbe() {}

    public static LogProbe logOf(Member member) {
        return new LogProbe(member.engine());
    }
}
