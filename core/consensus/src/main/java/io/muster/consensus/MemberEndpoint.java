package io.muster.consensus;

import io.microraft.RaftEndpoint;

/// A member as the engine knows it: an id.
record MemberEndpoint(long id) implements RaftEndpoint {
    @Override
    public Long getId() {
        return id;
    }

    static long idOf(RaftEndpoint endpoint) {
        return ((MemberEndpoint) endpoint).id;
    }

    @Override
    public String toString() {
        return Long.toHexString(id);
    }
}
