package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;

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
    };

    /// Whether this is the only difference between the replies.
    ///
    /// @param compacted the revision of the last compaction
    abstract boolean explains(Message request, V3Channel.Reply muster, V3Channel.Reply etcd, long compacted);
}
