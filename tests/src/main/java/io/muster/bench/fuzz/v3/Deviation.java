package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.Permission;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;
import java.util.stream.Stream;

/// The differences from etcd 3.4.23 that Muster has on purpose.
enum Deviation {
    /// etcd's issue 18089: a compaction at a deletion's revision loses that event.
    DELETION_AT_COMPACTION {
        @Override
        boolean explains(Message request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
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
        boolean explains(Message request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted) {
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
    };

    /// Whether this is the only difference between the replies.
    ///
    /// @param compacted the revision of the last compaction
    abstract boolean explains(Message request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted);
}
