package io.muster.api.v3.watch;

import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/// Events of which only the places and sizes are known. The transport reads them from a view while it sends them, so
/// they may have any size. A reader adds them, and then passes the batch to the loop.
final class StoredEvents implements EventBatch {
    /// A response remembers where its events are, up to this many places, so that sparse events need no second scan.
    private static final int MAX_RUNS = 32;

    /// Passing over this many rows costs about as much as a seek.
    private static final int SEEK_ROWS = 16;

    private static final int RUN_BYTES = 40;

    /// The first wanted events from a position on.
    private record Run(long revision, int sub, long events) {}

    private static final class Response {
        final List<Run> runs = new ArrayList<>(1);
        long events;
        long bytes;
    }

    private final SharedView view;
    private final Interest interest;
    private final long maxBytes;
    private final List<Response> responses = new ArrayList<>(1);
    private long runCount;
    private long lastRow;

    /// @param maxBytes the size of a fragment
    StoredEvents(SharedView view, Interest interest, long maxBytes) {
        this.view = view;
        this.interest = interest;
        this.maxBytes = maxBytes;
    }

    /// Adds the next event that the interest wants.
    ///
    /// @param row counts the rows of the scan
    void add(StoredEvent event, long row, long encodedBytes) {
        long bytes = Outline.elementBytes(WatchResponse.EVENTS_FIELD_NUMBER, encodedBytes);
        if (responses.isEmpty() || responses.getLast().bytes + bytes >= maxBytes) {
            responses.add(new Response());
        }
        Response response = responses.getLast();
        if (response.events == 0 || (row - lastRow > SEEK_ROWS && response.runs.size() < MAX_RUNS)) {
            response.runs.add(new Run(event.revision(), event.sub(), 1));
            runCount++;
        } else {
            Run run = response.runs.removeLast();
            response.runs.add(new Run(run.revision(), run.sub(), run.events() + 1));
        }
        response.events++;
        response.bytes += bytes;
        lastRow = row;
    }

    long firstRevision() {
        return responses.getFirst().runs.getFirst().revision();
    }

    @Override
    public int responses() {
        return responses.size();
    }

    @Override
    public long events(int response) {
        return responses.get(response).events;
    }

    @Override
    public long heapBytes() {
        return RUN_BYTES * (runCount + 2L * responses.size());
    }

    @Override
    public V3Reply<WatchResponse> reply(int response, WatchResponse.Builder head) {
        Response events = responses.get(response);
        return view.reply(new Outline.Listed<>(
                head.build(),
                WatchResponse.EVENTS_FIELD_NUMBER,
                events.bytes,
                new Rest(view.view(), interest, events.runs)));
    }

    @Override
    public void retain() {
        var _ = view.retain();
    }

    @Override
    public void release() {
        view.close();
    }

    private record Rest(MvccView view, Interest interest, List<Run> runs) implements Parts {
        @Override
        public Result<Next> read(ResponseMemory memory) {
            Deque<Run> rest = new ArrayDeque<>(runs);
            List<StoredEvent> found = new ArrayList<>();
            long bytes = 0;
            while (bytes < BYTES && !rest.isEmpty()) {
                Run run = rest.removeFirst();
                long left = run.events();
                try (EventCursor cursor = view.events(run.revision(), run.sub())) {
                    while (left > 0 && bytes < BYTES) {
                        StoredEvent event = Objects.requireNonNull(cursor.next());
                        if (interest.passes(event.isDeletion())
                                && interest.range().contains(event.key())) {
                            found.add(event);
                            bytes += event.heapBytes(interest.prevKv());
                            left--;
                        }
                    }
                }
                if (left > 0) {
                    rest.addFirst(
                            new Run(found.getLast().revision(), found.getLast().sub() + 1, left));
                }
            }
            V3Error full = memory.grow(bytes);
            if (full != null) {
                return full.result();
            }
            WatchResponse.Builder part = WatchResponse.newBuilder();
            found.forEach(event -> part.addEvents(event.load(interest.prevKv())));
            return Result.of(new Next(
                    new Part(part.build()), rest.isEmpty() ? null : new Rest(view, interest, List.copyOf(rest))));
        }
    }
}
