package io.muster.bench.fuzz.v3;

import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;

/// One watch at one server. Servers group events differently, so only their sequence is compared.
final class WatchRecord implements AutoCloseable {
    private final V3Channel.Call call;
    private final V3Channel.Reply created;

    WatchRecord(ComparedServer server, UserRequest request) throws InterruptedException {
        this.call = server.open(request);
        this.created = ComparedServer.next(call);
    }

    V3Channel.Reply created() {
        return created;
    }

    boolean isOpen() {
        return created instanceof V3Channel.Reply.Response(WatchResponse response) && !response.getCanceled();
    }

    /// Reads up to an event of this revision or to the end of the watch, as one response without a header.
    V3Channel.Reply readUpTo(long revision) throws InterruptedException {
        var all = WatchResponse.newBuilder();
        while (!all.getCanceled()
                && (all.getEventsCount() == 0
                        || all.getEvents(all.getEventsCount() - 1).getKv().getModRevision() < revision)) {
            V3Channel.Reply reply = ComparedServer.next(call);
            if (!(reply instanceof V3Channel.Reply.Response(WatchResponse response))) {
                return reply;
            }
            all.mergeFrom(response);
        }
        // Later revisions may or may not have come in the same response.
        List<Event> events = all.getEventsList().stream()
                .filter(event -> event.getKv().getModRevision() <= revision)
                .toList();
        return new V3Channel.Reply.Response(
                all.clearHeader().clearEvents().addAllEvents(events).build());
    }

    @Override
    public void close() {
        call.close();
    }
}
