package io.muster.bench.chaos;

import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The check of all members' watches: one event for each index, equal and in the same order on every member.
/// Every write below the watched directory takes the next index, so a missing index is a missing event. Only
/// membership changes and refreshes take an index without an event. Any thread may call it.
final class WatchCheck {
    /// The events of one member's watch, and the gaps that it could not fill.
    private static final class MemberEvents {
        private final long since;
        private final BitSet events = new BitSet();
        private final BitSet missed = new BitSet();

        private MemberEvents(long since) {
            this.since = since;
        }

        private boolean wentPast(long index) {
            return index > since && index < end() && !events.get(bit(index)) && !missed.get(bit(index));
        }

        private long end() {
            return since + events.length();
        }

        // Indexes exceed 32 bits after a restore.
        private int bit(long index) {
            return Math.toIntExact(Math.max(0, index - since));
        }
    }

    private final Violations violations;
    private final SortedMap<Long, WatchedEvent> events = new TreeMap<>();
    private final Map<String, MemberEvents> byMember = new TreeMap<>();
    private final Set<Long> silent = new HashSet<>();
    private int silentMore;
    private long reconnects;
    private long overruns;

    WatchCheck(Violations violations) {
        this.violations = violations;
    }

    /// Adds an event.
    ///
    /// @param previous the previous index on the same connection
    synchronized void saw(String member, long previous, WatchedEvent event) {
        if (event.index() <= previous) {
            violations.add("a duplicate or out of order in the watch of " + member + ": after index " + previous
                    + " comes " + event.text());
        }
        MemberEvents watch = of(member, previous);
        watch.events.set(watch.bit(event.index()));
        WatchedEvent known = events.putIfAbsent(event.index(), event);
        if (known != null && !known.text().equals(event.text())) {
            violations.add("two events at index " + event.index() + ":\n  " + known.text() + "\n  " + member + ": "
                    + event.text());
        }
    }

    /// Notes that a watch has reconnected.
    synchronized void reconnected() {
        reconnects++;
    }

    /// Notes a gap: the member's history no longer had the next event for this watch (error 401).
    ///
    /// @param last the index of its last event
    /// @param to the first index after the gap
    synchronized void overrun(String member, long last, long to) {
        overruns++;
        MemberEvents watch = of(member, last);
        watch.missed.set(watch.bit(last + 1), watch.bit(to + 1));
    }

    /// Expects no event for this index.
    synchronized void expectSilentAt(long index) {
        silent.add(index);
    }

    /// Allows a number of further indices without an event.
    synchronized void expectSilent(int indices) {
        silentMore += indices;
    }

    /// The event with an index, if any watch reported it.
    synchronized Optional<WatchedEvent> at(long index) {
        return Optional.ofNullable(events.get(index));
    }

    /// Whether a watch passed an index without an event.
    synchronized boolean wentPast(long index) {
        return byMember.values().stream().anyMatch(watch -> watch.wentPast(index));
    }

    /// Checks all indices without an event, after the last event.
    synchronized void judgeSilence() {
        Set<Long> unaccounted = new TreeSet<>();
        byMember.forEach((member, watch) -> {
            for (long index = watch.since + 1; index < watch.end(); index++) {
                if (watch.wentPast(index)) {
                    WatchedEvent event = events.get(index);
                    if (event != null) {
                        violations.add(
                                "a gap in the watch of " + member + ": it reported nothing about " + event.text());
                    } else if (!silent.contains(index)) {
                        unaccounted.add(index);
                    }
                }
            }
        });
        if (unaccounted.size() > silentMore) {
            violations.add(unaccounted.size() + " indices without an event, but " + silentMore
                    + " at most are accounted for; the first is "
                    + unaccounted.iterator().next());
        }
        for (WatchedEvent event : events.values()) {
            if (silent.contains(event.index())) {
                violations.add("a refresh woke a watch: " + event.text());
            }
        }
    }

    /// The events of all watches by index, after the last event.
    synchronized SortedMap<Long, WatchedEvent> eventsByIndex() {
        return Collections.unmodifiableSortedMap(events);
    }

    /// The number of different events.
    synchronized int events() {
        return events.size();
    }

    /// The number of events from one member's watch.
    synchronized int events(String member) {
        MemberEvents watch = byMember.get(member);
        return watch == null ? 0 : watch.events.cardinality();
    }

    synchronized String counts() {
        return events.size() + " events; " + reconnects + " reconnects, " + overruns
                + " of them too late for the history (401)";
    }

    private MemberEvents of(String member, long since) {
        return byMember.computeIfAbsent(member, _ -> new MemberEvents(since));
    }
}
