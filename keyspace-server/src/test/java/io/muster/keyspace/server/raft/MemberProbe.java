package io.muster.keyspace.server.raft;

import io.muster.keyspace.server.raft.engine.LogProbe;
import io.muster.keyspace.store.StoreImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/// A look into members, for simulations.
public final class MemberProbe {
    private MemberProbe() {}

    public static LogProbe logOf(Member member) {
        return new LogProbe(member.engine());
    }

    /// Reads the content of a snapshot.
    public static StoreImage decode(byte[] state) {
        try {
            return StoreBytes.read(new ByteArrayInputStream(state), state.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
