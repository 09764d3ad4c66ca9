package io.muster.api.v3.watch;

import io.muster.api.v3.call.SharedView;
import io.muster.grpc.v3.Event;
import io.muster.mvcc.events.InterestSet;
import io.muster.mvcc.events.RangeIndex.Group;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reads one page of the history for any number of watches, on a reader thread. It loads only the values that one of
/// them wants, and each of those once.
final class HistoryScan {
    /// What a row counts as work, besides its key.
    static final int ROW_WORK = 256;

    /// What it counts for each group that wants it.
    private static final int MATCH_WORK = 16;

    /// A page ends at the next revision after this much work, which is about 4,000 rows.
    private static final int PAGE_WORK = 1 << 20;

    /// A revision with more work, or more bytes of wanted events, is large. It is never loaded as a whole.
    private static final int LARGE = 4 << 20;

    /// @param stored the events of each group that has any; they need the scan's view
    /// @param loaded the same events; empty for a large revision
    /// @param next the first revision that the page does not cover
    /// @param nextIsLarge whether that one needs [#measure]
    record Page(
            Map<Group<V3Watch>, StoredEvents> stored,
            Map<Group<V3Watch>, LoadedEvents> loaded,
            long next,
            boolean nextIsLarge,
            long work) {}

    private record Match(StoredEvent event, long row, List<Group<V3Watch>> groups, boolean prevKv) {}

    private final SharedView view;
    private final InterestSet<V3Watch> watches;
    private final WatchUsage usage;
    private final Map<Group<V3Watch>, StoredEvents> stored = new LinkedHashMap<>();

    /// @param watches must not change meanwhile
    HistoryScan(SharedView view, InterestSet<V3Watch> watches, WatchUsage usage) {
        this.view = view;
        this.watches = watches;
        this.usage = usage;
    }

    /// Reads whole revisions. The page ends at `until` at the latest, and before a large revision.
    Page read(long from, long until) {
        List<Match> matches = new ArrayList<>();
        long work = 0;
        long bytes = 0;
        long current = 0;
        long workLimit = 0;
        long byteLimit = 0;
        try (EventCursor cursor = view.view().events(from, 0)) {
            StoredEvent event = cursor.next();
            for (long row = 0; event != null; event = cursor.next(), row++) {
                long revision = event.revision();
                if (revision != current) {
                    if (revision >= until || work > PAGE_WORK || bytes > LiveEvents.RESPONSE_BYTES) {
                        return load(matches, Math.min(revision, until), false, work);
                    }
                    current = revision;
                    workLimit = work + LARGE;
                    byteLimit = bytes + LARGE;
                }
                work += ROW_WORK + event.key().size();
                List<Group<V3Watch>> groups = groups(event);
                if (!groups.isEmpty()) {
                    boolean prevKv = wantPrevKv(groups);
                    matches.add(new Match(event, row, groups, prevKv));
                    work += (long) MATCH_WORK * groups.size();
                    bytes += event.heapBytes(prevKv);
                }
                if (work > workLimit || bytes > byteLimit) {
                    matches.removeIf(match -> match.event().revision() == revision);
                    return load(matches, revision, true, work);
                }
            }
        }
        return load(matches, Math.max(from, view.view().state().revision() + 1), false, work);
    }

    /// Finds the places and sizes of the events of one revision of any size, without reading values.
    Page measure(long revision) {
        try (EventCursor cursor = view.view().events(revision, 0)) {
            StoredEvent event = cursor.next();
            for (long row = 0; event != null && event.revision() == revision; event = cursor.next(), row++) {
                List<Group<V3Watch>> groups = groups(event);
                if (!groups.isEmpty()) {
                    long plain = event.encodedBytes(false);
                    long full = wantPrevKv(groups) ? event.encodedBytes(true) : plain;
                    for (Group<V3Watch> group : groups) {
                        stored(group).add(event, row, group.interest().prevKv() ? full : plain);
                    }
                }
            }
        }
        return new Page(stored, Map.of(), revision + 1, false, 0);
    }

    private Page load(List<Match> matches, long next, boolean nextIsLarge, long work) {
        Map<Group<V3Watch>, List<Event>> lists = new LinkedHashMap<>();
        for (Match match : matches) {
            Event full = match.event().load(match.prevKv());
            Event plain = V3Watch.withoutPrevKv(full);
            for (Group<V3Watch> group : match.groups()) {
                Event event = group.interest().prevKv() ? full : plain;
                lists.computeIfAbsent(group, _ -> new ArrayList<>()).add(event);
                stored(group).add(match.event(), match.row(), event.getSerializedSize());
            }
        }
        Map<Group<V3Watch>, LoadedEvents> loaded = new LinkedHashMap<>();
        lists.forEach((group, events) -> loaded.put(group, usage.batch(events, group.interest())));
        return new Page(stored, loaded, next, nextIsLarge, work);
    }

    private List<Group<V3Watch>> groups(StoredEvent event) {
        List<Group<V3Watch>> groups = new ArrayList<>(0);
        watches.match(event.key(), event.isDeletion(), groups::add);
        return groups;
    }

    private StoredEvents stored(Group<V3Watch> group) {
        return stored.computeIfAbsent(
                group, _ -> new StoredEvents(view, group.interest(), usage.responseBytes(group.interest())));
    }

    private static boolean wantPrevKv(List<Group<V3Watch>> groups) {
        for (Group<V3Watch> group : groups) {
            if (group.interest().prevKv()) {
                return true;
            }
        }
        return false;
    }
}
