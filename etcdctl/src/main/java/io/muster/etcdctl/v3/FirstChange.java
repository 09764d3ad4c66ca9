package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;

/// Waits for a change of the key in a command's first argument. The key does not exist at the start.
public final class FirstChange {
    private FirstChange() {}

    /// Returns the revision of the change, which may be compacted already.
    ///
    /// @param from the first revision of interest; 0 for the next one
    /// @throws CommandFailure if the watch cannot continue
    public static long await(Invocation run, long from) throws CommandFailure, InterruptedException {
        var request = WatchCreateRequest.newBuilder().setKey(run.bytes(0)).setStartRevision(from);
        try {
            while (true) {
                WatchResponse response = eventsOrEnd(run, request.build());
                if (response.getEventsCount() > 0) {
                    return response.getEvents(0).getKv().getModRevision();
                }
                if (response.getCompactRevision() == 0) {
                    throw Invocation.failure(Invocation.INTERRUPTED, response.getCancelReason());
                }
                // The change may be among the compacted revisions. The next watch finds a later one.
                var read = RangeRequest.newBuilder()
                        .setKey(request.getKey())
                        .setKeysOnly(true)
                        .build();
                RangeResponse now = run.client().call(read, RangeResponse.class);
                if (now.getKvsCount() > 0 && now.getKvs(0).getCreateRevision() < response.getCompactRevision()) {
                    return now.getKvs(0).getCreateRevision();
                }
                request.setStartRevision(response.getCompactRevision());
            }
        } catch (CallFailure e) {
            throw e.asFailure();
        }
    }

    private static WatchResponse eventsOrEnd(Invocation run, WatchCreateRequest request)
            throws CommandFailure, CallFailure, InterruptedException {
        try (Watcher watcher = new Watcher(run, request)) {
            while (true) {
                try {
                    WatchResponse response = watcher.next();
                    if (response.getCanceled() || response.getEventsCount() > 0) {
                        return response;
                    }
                } catch (CallFailure e) {
                    // The v2 watch beside this one outlasts a time without a leader too.
                    if (!e.is(CallFailure.NO_LEADER)) {
                        throw e;
                    }
                    Thread.sleep(CommandRetries.PAUSE);
                }
            }
        }
    }
}
