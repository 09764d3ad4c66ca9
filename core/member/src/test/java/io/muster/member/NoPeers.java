package io.muster.member;

import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;

/// The links of a member that is alone.
public record NoPeers() implements Outbox {
    @Override
    public boolean send(long to, ByteBuffer frame) {
        return false;
    }

    @Override
    public boolean isConnected(long to) {
        return false;
    }

    @Override
    public int versionOf(long member) {
        return 0;
    }
}
