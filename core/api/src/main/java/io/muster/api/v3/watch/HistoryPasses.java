package io.muster.api.v3.watch;

import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.watch.HistoryScan.Page;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.events.InterestSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Takes lagging watches through the history. All watches at one revision form a pass, which reads each page once for
/// all of them. Passes that meet merge. A watch whose client is too slow leaves its pass, and starts another one later.
///
/// One page is read at a time. Half of the work goes to the last pass, which collects all others on its way, so the
/// cost does not grow with the number of passes. The rest keeps the others from waiting for it; see [Turn].
final class HistoryPasses {
    /// What a page counts as work besides its rows.
    private static final int STEP_WORK = 64 * HistoryScan.ROW_WORK;

    /// A read fails when a snapshot replaces the store under it.
    private static final int ATTEMPTS = 3;

    private static final V3Error UNREADABLE = new V3Error(
            V3Error.Code.UNAVAILABLE, "etcdserver: this member cannot read its history; see its log, or use another");

    /// The ways to choose the next pass.
    private enum Turn {
        LAST(1),
        /// The one that is nearest to being synced.
        FIRST(2),
        /// One after the other, so that none starves while new ones arrive at both ends.
        EACH(2);

        final int workFactor;

        Turn(int workFactor) {
            this.workFactor = workFactor;
        }
    }

    static final class Pass {
        private final InterestSet<V3Watch> watches;

        /// Watches that have left while a reader uses [#watches].
        private final List<V3Watch> left = new ArrayList<>(0);

        private long next;
        private boolean reading;
        private int failures;

        private Pass(InterestSet<V3Watch> watches, long next) {
            this.watches = watches;
            this.next = next;
        }

        long next() {
            return next;
        }
    }

    private sealed interface Outcome {
        /// @param view must be closed
        record Read(Page page, SharedView view) implements Outcome {}

        record Compacted(long revision) implements Outcome {}
    }

    private final V3Context context;
    private final WatchLoop loop;

    /// The passes that wait for a page, by their next revision.
    private final NavigableMap<Long, Pass> waiting = new TreeMap<>();

    /// The passes that wait at a large revision. One at a time is measured, beside the pages of the others.
    private final SequencedMap<Long, Pass> atLarge = new LinkedHashMap<>();

    private final Map<Turn, Long> work = new LinkedHashMap<>();
    private long lastInTurn;
    private boolean paging;
    private boolean measuring;
    private boolean startDue;

    HistoryPasses(V3Context context, WatchLoop loop) {
        this.context = context;
        this.loop = loop;
        for (Turn turn : Turn.values()) {
            work.put(turn, 0L);
        }
    }

    /// Takes a lagging watch from its next revision on, until it is synced or its stream has no room.
    void add(V3Watch watch) {
        loop.live().remove(watch);
        Pass pass = atLarge.get(watch.next);
        if (pass == null) {
            pass = waiting.computeIfAbsent(
                    watch.next, next -> new Pass(new InterestSet<>(context.scheduler()::random), next));
        }
        pass.watches.add(watch.interest, watch);
        watch.pass = pass;
        if (!startDue) {
            // Watches that begin to lag together start together.
            startDue = true;
            loop.execute(() -> {
                startDue = false;
                start();
            });
        }
    }

    void remove(V3Watch watch) {
        Pass pass = watch.pass;
        watch.pass = null;
        if (pass != null && pass.reading) {
            pass.left.add(watch);
        } else if (pass != null) {
            pass.watches.remove(watch);
            if (pass.watches.size() == 0) {
                waiting.remove(pass.next, pass);
                atLarge.remove(pass.next, pass);
            }
        }
    }

    private void start() {
        if (!paging && !waiting.isEmpty()) {
            paging = true;
            Turn turn = nextTurn();
            long from = choose(turn);
            long until = Objects.requireNonNullElse(waiting.higherKey(from), Long.MAX_VALUE);
            read(Objects.requireNonNull(waiting.remove(from)), scan -> scan.read(from, until), done -> {
                paging = false;
                work.merge(turn, (STEP_WORK + done) * turn.workFactor, Long::sum);
            });
        }
        if (!measuring && !atLarge.isEmpty()) {
            measuring = true;
            Pass pass = atLarge.pollFirstEntry().getValue();
            long revision = pass.next;
            read(pass, scan -> scan.measure(revision), _ -> measuring = false);
        }
    }

    private Turn nextTurn() {
        return work.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    private long choose(Turn turn) {
        return switch (turn) {
            case LAST -> waiting.firstKey();
            case FIRST -> waiting.lastKey();
            case EACH -> {
                lastInTurn = Objects.requireNonNullElse(waiting.lowerKey(lastInTurn), waiting.lastKey());
                yield lastInTurn;
            }
        };
    }

    /// @param ended gets the work that was done
    private void read(Pass pass, Function<HistoryScan, Page> step, LongConsumer ended) {
        pass.reading = true;
        long from = pass.next;
        var _ = context.readPart(() -> Result.of(scan(pass.watches, from, step)))
                .thenAccept(result -> loop.execute(() -> {
                    ended.accept(
                            result instanceof Result.Ok<Outcome>(Outcome.Read read)
                                    ? read.page().work()
                                    : 0);
                    finish(pass, result);
                    start();
                }));
    }

    /// Runs on a reader thread, possibly more than once.
    private Outcome scan(InterestSet<V3Watch> watches, long from, Function<HistoryScan, Page> step) {
        try (SharedView view = open(watches, from)) {
            if (from < view.view().state().compactRevision()) {
                return new Outcome.Compacted(context.log().state().compactRevision());
            }
            Page page = step.apply(new HistoryScan(view, watches, loop.usage()));
            return new Outcome.Read(page, view.retain());
        }
    }

    /// The view that has most of a revision. Even a compaction at the revision itself removes its `prev_kv`.
    private SharedView open(InterestSet<V3Watch> watches, long from) {
        MvccView present = context.view();
        if (from > present.state().compactRevision()
                || watches.members().stream().allMatch(watch -> from <= watch.compactedAtStart)) {
            return new SharedView(present, context.readers());
        }
        SharedView kept = loop.kept().open(from);
        if (kept == null) {
            // Views show a compaction a moment before it is kept.
            return new SharedView(present.unpurged(), context.readers());
        }
        present.close();
        return kept;
    }

    private void finish(Pass pass, Result<Outcome> result) {
        dropLeft(pass);
        boolean large = false;
        switch (result) {
            case Result.Ok<Outcome>(Outcome.Read(Page page, SharedView view)) -> {
                try (view) {
                    deliver(pass, page);
                }
                pass.next = page.next();
                pass.failures = 0;
                large = page.nextIsLarge();
            }
            case Result.Ok<Outcome>(Outcome.Compacted(long revision)) ->
                pass.watches.members().forEach(watch -> watch.session.compacted(watch, revision));
            case Result.Failed<Outcome>(V3Error error) -> {
                if (++pass.failures == ATTEMPTS || error.equals(V3Context.DAMAGED)) {
                    pass.watches.members().forEach(watch -> watch.session.fail(UNREADABLE));
                }
            }
        }
        pass.reading = false;
        dropLeft(pass);
        if (pass.watches.size() > 0 && !loop.live().join(pass.watches, pass.next)) {
            (large || atLarge.containsKey(pass.next) ? atLarge : waiting).merge(pass.next, pass, HistoryPasses::merge);
        }
    }

    private void deliver(Pass pass, Page page) {
        // Not the store's revision, because some clients resume from the header.
        ResponseHeader header = context.header(page.next() - 1);
        page.stored().forEach((group, stored) -> {
            LoadedEvents loaded = page.loaded().get(group);
            for (V3Watch watch : group.members()) {
                WatchOutbox outbox = watch.session.outbox();
                if (pass.equals(watch.pass)
                        && watch.session.checkAccess(watch)
                        && (loaded == null || !outbox.offer(watch, loaded, header))
                        && !outbox.offer(watch, stored, header)) {
                    remove(watch);
                    watch.session.backlog().add(watch, stored.firstRevision());
                }
            }
        });
    }

    private static void dropLeft(Pass pass) {
        pass.left.forEach(pass.watches::remove);
        pass.left.clear();
    }

    private static Pass merge(Pass one, Pass other) {
        if (one.watches.size() < other.watches.size()) {
            return merge(other, one);
        }
        for (V3Watch watch : other.watches.members()) {
            one.watches.add(watch.interest, watch);
            watch.pass = one;
        }
        return one;
    }
}
