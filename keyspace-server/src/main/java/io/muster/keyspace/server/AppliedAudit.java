package io.muster.keyspace.server;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.store.Tree;
import io.muster.member.replica.ApplyObserver;
import io.muster.mvcc.api.LeaseEnds;
import io.muster.traffic.audit.AuditEvent;
import io.muster.traffic.audit.AuditLine;
import io.muster.traffic.audit.AuditLog;
import io.muster.traffic.audit.AuditResult;
import io.muster.traffic.audit.KeyInterval;
import io.muster.traffic.audit.KeyUse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Logs the deletions whose keys no request names. Every member does, so that they depend on no leader's log.
final class AppliedAudit implements ApplyObserver {
    private static final int LISTED_PATH_CHARS = 1 << 10;

    private final AuditLog log;

    // The keys that have expired in a row, and the index of the last. All members divide them alike.
    private @Nullable AuditEvent expiry;
    private long expiredAt;

    AppliedAudit(AuditLog log) {
        this.log = log;
    }

    @Override
    public void opened(long lastIndex, long firstBatch) {
        log.cluster().opened(lastIndex, firstBatch);
    }

    @Override
    public void expired(Key key, Tree node, long index) {
        List<KeyUse> keys = new ArrayList<>();
        if (!list(key, node, keys)) {
            keys = List.of(deletion(key).withRecursive(true));
        }
        if (expiry != null && (index != expiredAt + 1 || keys.size() > 1 || !expiry.hasRoomForKeys())) {
            endExpiry();
        }
        AuditEvent event = expiry == null ? AuditEvent.applied("v2", AuditLine.TTL_EXPIRY) : expiry;
        keys.forEach(event::add);
        expiry = event.index(index);
        expiredAt = index;
    }

    @Override
    public void applied(long origin, long batch, Instant time, List<Command> commands) {
        endExpiry();
        for (Command command : commands) {
            if (command instanceof KeyCommand || command instanceof Command.V3) {
                log.cluster().applied(origin, batch, time);
                return;
            }
        }
    }

    @Override
    public LeaseEnds leaseEnds() {
        return new EndedLeases(log);
    }

    @Override
    public void closed(long lastIndex) {
        log.cluster().closed(lastIndex);
    }

    private void endExpiry() {
        if (expiry != null) {
            log.record(expiry);
            expiry = null;
        }
    }

    // False if a line cannot name all. The walk ends there, because it holds up the log's entries.
    private static boolean list(Key key, Tree node, List<KeyUse> keys) {
        keys.add(deletion(key));
        if (node instanceof Tree.Directory directory) {
            for (var child : directory.children().entrySet()) {
                if (keys.size() == AuditEvent.KEYS
                        || key.path().length() + child.getKey().length() > LISTED_PATH_CHARS
                        || !list(key.child(child.getKey()), child.getValue(), keys)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static KeyUse deletion(Key key) {
        return new KeyUse(KeyUse.DELETE, KeyInterval.ofKey(key.path()));
    }

    /// Not loaded without v3 data.
    private static final class EndedLeases implements LeaseEnds {
        private final AuditLog log;
        private @Nullable AuditEvent keys;

        EndedLeases(AuditLog log) {
            this.log = log;
        }

        @Override
        public void deleted(List<ByteString> next) {
            AuditEvent all = keys == null ? AuditEvent.applied("v3", "") : keys;
            for (ByteString key : next) {
                all.add(new KeyUse(KeyUse.DELETE, KeyInterval.ofKey(key.toByteArray())).withDeleted(1));
            }
            keys = all;
        }

        @Override
        public void ended(V3Command command, long revision) {
            LeaseCommand lease = command.getLease();
            boolean revoked = lease.hasRevoke();
            AuditEvent deleted = keys;
            keys = null;
            // The request's line says all about a revocation without keys.
            if (revoked && deleted == null) {
                return;
            }
            long id = revoked ? lease.getRevoke().getID() : lease.getTimeLeft().getId();
            AuditEvent event = AuditEvent.applied("v3", revoked ? AuditLine.LEASE_REVOCATION : AuditLine.LEASE_EXPIRY)
                    .detail(AuditEvent.LEASE, AuditEvent.leaseId(id))
                    .revision(revision)
                    .ended(AuditEvent.MEMBER.as(command.getIdentity().getUser()), AuditResult.OK, "");
            if (deleted != null) {
                event.addKeysOf(deleted);
            }
            log.record(revoked ? event.revokes(id) : event);
        }
    }
}
