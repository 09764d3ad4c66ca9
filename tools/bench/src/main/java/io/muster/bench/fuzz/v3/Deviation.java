package io.muster.bench.fuzz.v3;

import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The differences from etcd that Muster has on purpose.
enum Deviation {
    /// etcd's issue 18089: a compaction at a deletion's revision loses that event.
    DELETION_AT_COMPACTION {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            if (!(muster instanceof V3Channel.Reply.Response(WatchResponse ours))
                    || !(etcd instanceof V3Channel.Reply.Response(WatchResponse theirs))) {
                return false;
            }
            List<Event> kept = ours.getEventsList().stream()
                    .filter(event -> event.getType() == Event.EventType.PUT
                            || event.getKv().getModRevision() != compacted)
                    .toList();
            return ours.toBuilder().clearEvents().addAllEvents(kept).build().equals(theirs);
        }
    },

    /// A grant in etcd replaces only the first permission with its key, so a role can list a range twice.
    REPEATED_PERMISSION {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            if (!(muster instanceof V3Channel.Reply.Response(AuthRoleGetResponse ours))
                    || !(etcd instanceof V3Channel.Reply.Response(AuthRoleGetResponse theirs))) {
                return false;
            }
            return ours.getHeader().equals(theirs.getHeader())
                    && ranges(ours).toList().equals(ranges(theirs).distinct().toList())
                    && theirs.getPermList().containsAll(ours.getPermList());
        }

        private static Stream<Permission> ranges(AuthRoleGetResponse role) {
            return role.getPermList().stream()
                    .map(permission -> permission.toBuilder().clearPermType().build());
        }
    },

    /// etcd 3.4.23 has no hash at the compaction revision.
    NO_HASH_AT_COMPACTION {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            return request.message() instanceof HashKVRequest hash
                    && hash.getRevision() == compacted
                    && isHashAfter(compacted, muster)
                    && etcd.equals(COMPACTED);
        }
    },

    /// Until its next restart, etcd returns the hashes that it took during its last compactions. They cover history
    /// that is gone, and name the compaction before.
    REMEMBERED_HASH {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            return request.message() instanceof HashKVRequest hash
                    && etcd instanceof V3Channel.Reply.Response(HashKVResponse theirs)
                    && theirs.getCompactRevision() < hash.getRevision()
                    && hash.getRevision() > 0
                    && hash.getRevision() <= compacted
                    && (hash.getRevision() == compacted ? isHashAfter(compacted, muster) : muster.equals(COMPACTED));
        }
    },

    /// etcd serves a transaction that names no key without credentials, and so reveals its revision.
    ANONYMOUS_TRANSACTION {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            return request.user().equals(UserRequest.ANONYMOUS)
                    && request.message() instanceof TxnRequest txn
                    && namesNoKey(txn)
                    && muster instanceof V3Channel.Reply.Status ours
                    && ours.text().equals("etcdserver: user name is empty")
                    && etcd instanceof V3Channel.Reply.Response;
        }

        private static boolean namesNoKey(TxnRequest txn) {
            return txn.getCompareCount() == 0
                    && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                            .allMatch(op -> op.hasRequestTxn() && namesNoKey(op.getRequestTxn()));
        }
    },

    /// Before 3.6, etcd reports a faulty put of a transaction before a faulty range, as Muster does. From 3.6 on, it
    /// reports whichever comes first.
    ORDER_IN_TRANSACTION {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            return request.message() instanceof TxnRequest
                    && muster instanceof V3Channel.Reply.Status ours
                    && etcd instanceof V3Channel.Reply.Status theirs
                    && Set.of("etcdserver: requested lease not found", "etcdserver: key not found")
                            .contains(ours.text())
                    && theirs.code().equals("OUT_OF_RANGE");
        }
    },

    /// A client lacks a permission, and its request has another fault too. Each server reports one of the two.
    ORDER_OF_CHECKS {
        @Override
        boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
            return !request.user().equals(UserRequest.ROOT)
                    && muster instanceof V3Channel.Reply.Status ours
                    && etcd instanceof V3Channel.Reply.Status theirs
                    && DENIALS.contains(ours.text())
                    && EARLIER_IN_ETCD.contains(theirs.text());
        }
    };

    private static final V3Channel.Reply COMPACTED =
            new V3Channel.Reply.Status("OUT_OF_RANGE", "etcdserver: mvcc: required revision has been compacted");
    private static final Set<String> DENIALS =
            Set.of("etcdserver: user name is empty", "etcdserver: invalid auth token", "etcdserver: permission denied");
    private static final Set<String> EARLIER_IN_ETCD = Set.of(
            "etcdserver: key is not provided",
            "etcdserver: value is provided",
            "etcdserver: lease is provided",
            "etcdserver: duplicate key given in txn request",
            "etcdserver: mvcc: database space exceeded",
            "etcdserver: corrupt cluster",
            "bcrypt: password length exceeds 72 bytes");

    private static boolean isHashAfter(long compacted, V3Channel.Reply reply) {
        return reply instanceof V3Channel.Reply.Response(HashKVResponse hash) && hash.getCompactRevision() == compacted;
    }

    /// Whether this is the only difference between the replies.
    ///
    /// @param compacted the revision of the last compaction
    abstract boolean explains(UserRequest request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted);
}
