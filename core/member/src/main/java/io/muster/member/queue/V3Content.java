package io.muster.member.queue;

import io.muster.common.bytes.Encodable;

/// A v3 command that tells the [WriteQueue] its kind, so that the queue needs no protobuf.
public interface V3Content extends Encodable {
    /// Whether the command is a keepalive, which must not wait behind other writes until its lease expires.
    boolean renewsLease();
}
