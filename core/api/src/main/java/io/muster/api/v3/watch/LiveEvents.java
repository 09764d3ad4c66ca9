package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.watch.RangeIndex.Group;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.mvcc.api.EventPage;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Revision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Gives new revisions to the synced watches, and remembers the last ones.
final class LiveEvents {
    /// A response ends after the revision that exceeds this size.
    static final int RESPONSE_BYTES = 256 << 10;

    /// Up to this backlog each revision has its own response, as in etcd. Beyond it, fewer responses help to keep up.
    private static final int SMALL_BACKLOG = 16;

    /// Revisions for more watches share responses in any backlog, because each response costs as much as many events.
    private static final int SMALL_AUDIENCE = 64;

    /// The size of those responses, all of which are in memory at once.
    private static final int LARGE_AUDIENCE_BYTES = 16 << 10;

    private static final int RECENT_BYTES = 1 << 20;

    /// Events times the distinct ranges that contain them. Beyond it, watches read them from the store, one by one.
    private static final int MAX_MATCHES = 1 << 20;

    private final V3Context context;
    private final GapScan gaps;
    private final RangeIndex<V3Watch> index;
    private final Map<V3Watch, Group<V3Watch>> watches = new LinkedHashMap<>();

    /// Consecutive revisions up to [#revision]. Without them, a watch that reads from the store might never catch up
    /// with a steady flow of writes.
    private final Deque<Revision> recent = new ArrayDeque<>();

    private long recentBytes;
    private long revision;

    /// The number of matches that are not delivered yet, and the revision before their first one.
    private long matchCount;

    private long matchedAfter;

    /// The number of watches that those matches are for.
    private long audience;

    LiveEvents(V3Context context, GapScan gaps) {
        this.gaps = gaps;
        this.context = context;
        this.index = new RangeIndex<>(context.scheduler()::random);
    }

    /// The revision up to which all synced watches have got their events.
    long revision() {
        return revision;
    }

    void add(V3Watch watch) {
        watches.put(watch, index.add(watch.range, watch));
    }

    void remove(V3Watch watch) {
        Group<V3Watch> group = watches.remove(watch);
        if (group != null) {
            index.remove(group, watch);
        }
    }

    void dispatch(RevisionInbox.Batch batch) {
        Map<Group<V3Watch>, List<Event>> matches = new LinkedHashMap<>();
        long bytes = 0;
        for (Revision next : batch.revisions()) {
            if (next.number() <= revision) {
                continue;
            }
            if (bytes > responseBytes(batch) || next.number() > revision + 1) {
                deliver(matches);
                bytes = 0;
                skipTo(next.number() - 1);
            }
            if (match(next, matches)) {
                revision = next.number();
                bytes += remember(next);
            } else {
                matches.clear();
                bytes = 0;
                revision = matchedAfter;
                skipTo(next.number());
            }
        }
        deliver(matches);
        skipTo(batch.upTo());
    }

    /// Reports each watch whose range has events in a page, with the revision of the first one.
    void firstEvents(EventPage page, ObjLongConsumer<V3Watch> receiver) {
        Map<Group<V3Watch>, Long> first = new LinkedHashMap<>();
        for (Revision stored : page.revisions()) {
            for (Event event : stored.events()) {
                index.visit(event.getKv().getKey(), group -> first.putIfAbsent(group, stored.number()));
            }
        }
        first.forEach((group, number) -> group.members().forEach(watch -> receiver.accept(watch, number)));
    }

    /// Whether a watch can continue at a revision without reading the store.
    boolean hasAllFrom(long from) {
        return from >= (recent.isEmpty() ? revision + 1 : recent.getFirst().number());
    }

    /// The events from a revision on, with `prev_kv`; null if they are not in memory.
    @Nullable
    EventPage recent(KeyRange range, long from) {
        if (!hasAllFrom(from)) {
            return null;
        }
        List<Revision> found = new ArrayList<>();
        for (Revision candidate : recent.reversed()) {
            if (candidate.number() < from) {
                break;
            }
            List<Event> events = candidate.events().stream()
                    .filter(event -> range.contains(event.getKv().getKey()))
                    .toList();
            if (!events.isEmpty()) {
                found.add(new Revision(candidate.number(), events));
            }
        }
        return new EventPage(found.reversed(), Math.max(from, revision + 1), 0);
    }

    private long responseBytes(RevisionInbox.Batch batch) {
        if (batch.revisions().size() > SMALL_BACKLOG) {
            return RESPONSE_BYTES;
        }
        return audience > SMALL_AUDIENCE ? LARGE_AUDIENCE_BYTES : 0;
    }

    /// False if there are too many matches.
    private boolean match(Revision next, Map<Group<V3Watch>, List<Event>> matches) {
        if (matches.isEmpty()) {
            matchCount = 0;
            audience = 0;
            matchedAfter = revision;
        }
        for (Event event : next.events()) {
            index.visit(event.getKv().getKey(), group -> {
                List<Event> events = matches.computeIfAbsent(group, _ -> new ArrayList<>());
                audience += events.isEmpty() ? group.members().size() : 0;
                events.add(event);
                matchCount++;
            });
            if (matchCount > MAX_MATCHES) {
                return false;
            }
        }
        return true;
    }

    private long remember(Revision next) {
        long bytes = RevisionInbox.bytes(next.events());
        recent.add(next);
        recentBytes += bytes;
        while (recentBytes > RECENT_BYTES) {
            recentBytes -= RevisionInbox.bytes(recent.remove().events());
        }
        return bytes;
    }

    private void deliver(Map<Group<V3Watch>, List<Event>> matches) {
        if (matches.isEmpty()) {
            return;
        }
        ResponseHeader header = context.header(revision);
        matches.forEach((group, events) -> {
            List<Event> plain = null;
            for (V3Watch watch : group.members()) {
                if (watch.lagging) {
                    continue;
                }
                if (watch.prevKv) {
                    watch.session.offer(watch, events, header);
                } else {
                    plain = plain == null ? V3Watch.withoutPrevKv(events) : plain;
                    watch.session.offer(watch, plain, header);
                }
            }
        });
        matches.clear();
    }

    /// Passes over revisions that only the store has.
    private void skipTo(long last) {
        if (last <= revision) {
            return;
        }
        long first = revision + 1;
        revision = last;
        recent.clear();
        recentBytes = 0;
        gaps.add(watches.keySet().stream().filter(watch -> watch.isAt(last - 1)).toList(), first);
    }
}
