package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.common.net.Deadline;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchProgressRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One watch. When its member fails, it continues at another one without losing or repeating an event.
final class Watcher implements AutoCloseable {
    private final V3Client client;
    private final Duration patience;
    private final Host host;
    private final WatchCreateRequest.Builder request;
    private volatile @Nullable V3Stream<WatchResponse> stream;
    private @Nullable Deadline leaderlessUntil;
    private boolean warned;

    Watcher(Invocation run, WatchCreateRequest request) throws CommandFailure {
        this.client = run.client();
        this.patience = run.options().commandTimeout();
        this.host = run.host();
        this.request = request.toBuilder();
    }

    /// Waits for the watch to be created, for events, for a progress notification or for its cancellation. Like
    /// etcdctl, it waits for unreachable members without limit, but not for a leader. A call after a failure
    /// resumes the watch.
    WatchResponse next() throws CallFailure, InterruptedException {
        while (true) {
            try {
                WatchResponse response = open().next();
                if (response != null) {
                    advance(response);
                    return response;
                }
            } catch (CallFailure e) {
                close();
                endure(e);
            }
            close();
            Thread.sleep(CommandRetries.PAUSE);
        }
    }

    /// Asks for a progress notification. Any thread may call this.
    void requestProgress() throws InterruptedException {
        V3Stream<WatchResponse> current = stream;
        if (current != null) {
            current.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /// Why a response has ended the watch.
    static String reason(WatchResponse canceled) {
        return canceled.getCompactRevision() != 0
                ? "etcdserver: mvcc: required revision has been compacted"
                : canceled.getCancelReason();
    }

    @Override
    public void close() {
        V3Stream<WatchResponse> current = stream;
        stream = null;
        if (current != null) {
            current.close();
        }
    }

    private V3Stream<WatchResponse> open() throws CallFailure, InterruptedException {
        V3Stream<WatchResponse> current = stream;
        if (current == null) {
            current = client.open(
                    WatchRequest.newBuilder().setCreateRequest(request).build(), WatchResponse.class);
            stream = current;
        }
        return current;
    }

    private void endure(CallFailure failure) throws CallFailure {
        if (failure.wantsOtherMember() && !failure.isUnreachable()) {
            leaderlessUntil = leaderlessUntil == null ? Deadline.in(patience) : leaderlessUntil;
            if (leaderlessUntil.hasPassed()) {
                throw failure;
            }
        } else if (!failure.isTransient() && !failure.outcomeUnknown()) {
            throw failure;
        } else if (failure.isUnreachable() && !warned) {
            warned = true;
            host.printError("waiting for a member: " + failure.text());
        }
    }

    private void advance(WatchResponse response) {
        leaderlessUntil = null;
        warned = false;
        long after = response.getHeader().getRevision() + 1;
        if (response.getEventsCount() > 0) {
            request.setStartRevision(response.getEventsList().getLast().getKv().getModRevision() + 1);
        } else if (response.getCreated() ? request.getStartRevision() == 0 : response.getWatchId() >= 0) {
            // Not after a requested notification, which has the ID -1: etcd 3.4 sends it ahead of older events.
            request.setStartRevision(Math.max(request.getStartRevision(), after));
        }
    }
}
