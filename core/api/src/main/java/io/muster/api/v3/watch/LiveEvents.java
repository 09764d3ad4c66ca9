package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.events.InterestSet;
import io.muster.mvcc.events.RangeIndex.Group;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

    /// Events times the distinct ranges that contain them. Beyond it, watches read them from the store.
    private static final int MAX_MATCHES = 1 << 20;

    private final V3Context context;
    private final WatchUsage usage;
    private final Runnable wantPrevKv;

    /// The synced watches, and those that have begun to lag but are in no pass yet.
    private final InterestSet<V3Watch> watches;

    /// Consecutive revisions up to [#revision]. Without them, a watch that reads from the store might never catch up
    /// with a steady flow of writes.
    private final Deque<Revision> recent = new ArrayDeque<>();

    private long recentBytes;
    private long revision;

    /// Events that are not delivered yet.
    private static final class Matches {
        final Map<Group<V3Watch>, List<Event>> events = new LinkedHashMap<>();
        long count;

        /// The number of watches that they are for.
        long audience;

        boolean lacksPrevKv;

        /// False if there are too many, or the revision was applied before a watch asked for `prev_kv`.
        boolean add(Revision next, InterestSet<V3Watch> watches) {
            for (Event event : next.events()) {
                watches.match(event.getKv().getKey(), event.getType() == Event.EventType.DELETE, group -> {
                    List<Event> found = events.computeIfAbsent(group, _ -> new ArrayList<>());
                    audience += found.isEmpty() ? group.members().size() : 0;
                    found.add(event);
                    count++;
                    lacksPrevKv |= group.interest().prevKv() && !next.withPrevKv();
                });
                if (count > MAX_MATCHES || lacksPrevKv) {
                    return false;
                }
            }
            return true;
        }
    }

    /// @param wantPrevKv makes later revisions have `prev_kv`
    LiveEvents(V3Context context, WatchUsage usage, Runnable wantPrevKv) {
        this.wantPrevKv = wantPrevKv;
        this.context = context;
        this.usage = usage;
        this.watches = new InterestSet<>(context.scheduler()::random);
    }

    /// The revision up to which all synced watches have got their events.
    long revision() {
        return revision;
    }

    /// Syncs a new watch; false if it needs the store for that.
    boolean join(V3Watch watch) {
        if (watch.interest.prevKv()) {
            wantPrevKv.run();
        }
        if (watch.next > revision) {
            watches.add(watch.interest, watch);
            return true;
        }
        InterestSet<V3Watch> alone = new InterestSet<>(context.scheduler()::random);
        alone.add(watch.interest, watch);
        return join(alone, watch.next);
    }

    /// Syncs watches that have got all events before a revision; false if they need the store for that.
    boolean join(InterestSet<V3Watch> joining, long from) {
        Matches matches = new Matches();
        if (from <= revision && !matchRecent(joining, from, matches)) {
            return false;
        }
        Set<WatchSession> sessions = new LinkedHashSet<>();
        for (V3Watch watch : joining.members()) {
            watch.next = from;
            watch.pass = null;
            watch.session.backlog().remove(watch);
            watches.add(watch.interest, watch);
            sessions.add(watch.session);
        }
        deliver(matches);
        sessions.forEach(WatchSession::answerProgress);
        return true;
    }

    void remove(V3Watch watch) {
        watches.remove(watch);
    }

    void dispatch(RevisionInbox.Batch batch) {
        Matches matches = new Matches();
        long delivered = revision;
        long bytes = 0;
        for (Revision next : batch.revisions()) {
            if (next.number() <= revision) {
                continue;
            }
            if (bytes > responseBytes(batch, matches) || next.number() > revision + 1) {
                deliver(matches);
                matches = new Matches();
                bytes = 0;
                skipTo(next.number() - 1);
            }
            delivered = matches.events.isEmpty() ? revision : delivered;
            if (matches.add(next, watches)) {
                revision = next.number();
                bytes += remember(next);
            } else {
                matches = new Matches();
                bytes = 0;
                revision = delivered;
                skipTo(next.number());
            }
        }
        deliver(matches);
        skipTo(batch.upTo());
    }

    private boolean matchRecent(InterestSet<V3Watch> joining, long from, Matches matches) {
        if (recent.isEmpty()
                || from < recent.getFirst().number()
                || from <= context.log().state().compactRevision()) {
            return false;
        }
        List<Revision> missed = recent.reversed().stream()
                .takeWhile(candidate -> candidate.number() >= from)
                .toList();
        for (Revision next : missed.reversed()) {
            if (!matches.add(next, joining)) {
                return false;
            }
        }
        return true;
    }

    private static long responseBytes(RevisionInbox.Batch batch, Matches matches) {
        if (batch.revisions().size() > SMALL_BACKLOG) {
            return RESPONSE_BYTES;
        }
        return matches.audience > SMALL_AUDIENCE ? LARGE_AUDIENCE_BYTES : 0;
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

    private void deliver(Matches matches) {
        if (matches.events.isEmpty()) {
            return;
        }
        ResponseHeader header = context.header(revision);
        matches.events.forEach((group, events) -> {
            if (!group.interest().prevKv()) {
                events.replaceAll(V3Watch::withoutPrevKv);
            }
            LoadedEvents shared = null;
            for (V3Watch watch : group.members()) {
                List<Event> own = watch.lagging ? List.of() : watch.select(events);
                if (own.size() == events.size()) {
                    shared = shared == null ? usage.batch(events, watch.interest) : shared;
                    watch.session.offer(watch, shared, header);
                } else if (!own.isEmpty()) {
                    watch.session.offer(watch, usage.batch(own, watch.interest), header);
                }
            }
        });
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
        for (V3Watch watch : watches.members()) {
            if (watch.isAt(last - 1)) {
                watch.session.backlog().add(watch, first);
            }
        }
    }
}
