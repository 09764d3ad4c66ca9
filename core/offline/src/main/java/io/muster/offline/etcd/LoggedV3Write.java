package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Optional;

/// A request in etcd's log that may change the v3 store.
///
/// @param header names the user and its auth revision
record LoggedV3Write(Kind kind, ByteString body, ProtoFields header) {
    private static final int HEADER = 100;

    /// Lease checkpoints are left out, because leases restart with their full TTL.
    enum Kind {
        PUT(4),
        DELETE_RANGE(5),
        TXN(6),
        COMPACT(7),
        LEASE_GRANT(8),
        LEASE_REVOKE(9),
        ALARM(10),
        AUTH_ENABLE(1000),
        AUTH_DISABLE(1011),
        USER_ADD(1100),
        USER_DELETE(1101),
        USER_CHANGE_PASSWORD(1103),
        USER_GRANT_ROLE(1104),
        USER_REVOKE_ROLE(1105),
        ROLE_ADD(1200),
        ROLE_DELETE(1201),
        ROLE_GRANT_PERMISSION(1203),
        ROLE_REVOKE_PERMISSION(1204);

        final int field;

        Kind(int field) {
            this.field = field;
        }
    }

    /// Empty for any other entry.
    static Optional<LoggedV3Write> of(EtcdEntry entry) throws IOException {
        if (entry.type() != EtcdEntry.REQUEST) {
            return Optional.empty();
        }
        ProtoFields envelope = new ProtoFields(entry.data());
        // A v2 request has no header.
        if (envelope.has(HEADER)) {
            for (Kind kind : Kind.values()) {
                // The action 0 only lists alarms.
                if (envelope.has(kind.field)
                        && (kind != Kind.ALARM || envelope.message(kind.field).number(1) != 0)) {
                    return Optional.of(new LoggedV3Write(kind, envelope.bytes(kind.field), envelope.message(HEADER)));
                }
            }
        }
        return Optional.empty();
    }
}
