package io.muster.mvcc.check;

import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchProgressRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A client with some watches, which it resumes on a new stream where they stopped. The caller provides the
/// transport. Thread-safe.
public final class Watcher {
    public static final WatchRequest PROGRESS_REQUEST = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    // By ID. The start revision is the first one that the watch has not covered.
    private final Map<Long, WatchCreateRequest.Builder> watches = new TreeMap<>();
    private final Set<Long> active = new HashSet<>();

    public Watcher(List<WatchCreateRequest> requests) {
        for (WatchCreateRequest request : requests) {
            long id = watches.size() + 1L;
            watches.put(id, request.toBuilder().setWatchId(id));
        }
    }

    /// Begins a stream. The caller sends its requests.
    public synchronized WatchLog connect(String name) {
        active.clear();
        return new WatchLog(
                name,
                watches.values().stream().map(WatchCreateRequest.Builder::build).toList());
    }

    /// Takes a response of the newest stream.
    ///
    /// @return false if a watch was canceled, and needs a new stream
    public synchronized boolean received(WatchLog stream, long time, WatchResponse response) {
        stream.responses().add(new WatchLog.Received(time, response));
        long revision = response.getHeader().getRevision();
        WatchCreateRequest.Builder watch = watches.get(response.getWatchId());
        if (watch == null) {
            watches.values().stream()
                    .filter(each -> active.contains(each.getWatchId()))
                    .forEach(each -> each.setStartRevision(revision + 1));
        } else if (response.getCanceled()) {
            watch.setStartRevision(Math.max(watch.getStartRevision(), response.getCompactRevision()));
        } else if (response.getEventsCount() > 0) {
            watch.setStartRevision(response.getEventsList().getLast().getKv().getModRevision() + 1);
        } else if (!response.getCreated() || watch.getStartRevision() == 0) {
            watch.setStartRevision(revision + 1);
        }
        active.add(response.getWatchId());
        return !response.getCanceled();
    }

    /// Whether all watches have covered the newest revision, or cannot learn that: a stream gets no progress while one
    /// of its watches starts in the future.
    public synchronized boolean hasReached(long newest) {
        return watches.values().stream().allMatch(watch -> watch.getStartRevision() > newest)
                || watches.values().stream().anyMatch(watch -> watch.getStartRevision() > newest + 1);
    }

    static boolean isProgress(WatchResponse response) {
        return response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled();
    }
}
