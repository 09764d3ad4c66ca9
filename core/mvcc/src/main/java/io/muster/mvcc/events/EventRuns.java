package io.muster.mvcc.events;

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

/// The places and the size of the events of one watch response. One thread adds them before any other use.
public final class EventRuns {
    /// A response remembers where its events are, up to this many places, so that sparse events need no second scan.
    private static final int MAX_RUNS = 32;

    /// Passing over this many rows costs about as much as a seek.
    private static final int SEEK_ROWS = 16;

    private static final int RUN_BYTES = 40;

    /// The first wanted events from a position on.
    private record Run(long revision, int sub, long events) {}

    private final List<Run> runs = new ArrayList<>(1);
    private long events;
    private long bytes;
    private long lastRow;

    /// Adds the next event that the interest wants.
    ///
    /// @param row counts the rows of the scan
    /// @param elementBytes its size in the response
    public void add(StoredEvent event, long row, long elementBytes) {
        if (events == 0 || (row - lastRow > SEEK_ROWS && runs.size() < MAX_RUNS)) {
            runs.add(new Run(event.revision(), event.sub(), 1));
        } else {
            Run run = runs.removeLast();
            runs.add(new Run(run.revision(), run.sub(), run.events() + 1));
        }
        events++;
        bytes += elementBytes;
        lastRow = row;
    }

    public long firstRevision() {
        return runs.getFirst().revision();
    }

    public long events() {
        return events;
    }

    public long encodedBytes() {
        return bytes;
    }

    public long heapBytes() {
        return RUN_BYTES * (runs.size() + 2L);
    }

    /// The response, which reads from the view in which the events were found.
    public Outline<WatchResponse> outline(WatchResponse head, MvccView view, Interest interest) {
        return new Outline.Listed<>(head, WatchResponse.EVENTS_FIELD_NUMBER, bytes, new Rest(view, interest, runs));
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
