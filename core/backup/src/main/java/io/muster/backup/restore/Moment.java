package io.muster.backup.restore;

import io.muster.backup.format.Chain;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The place of a time in a timeline's log.
///
/// Dates are stored as the leaders' clocks gave them, so the log may cross a time more than once. A clock that is set
/// makes a large step, so the smallest step counts. The two ends of the log are such steps too: a time outside the
/// backup is not taken for a time inside it.
///
/// @param index the last entry of the objects that end no later than the time; -1 if the time is before the log
/// @param beyond whether the time is after the log
/// @param from the date at that index
/// @param step the time from there to the next date
/// @param doubt why wrong dates make the place uncertain
record Moment(long index, boolean beyond, Instant from, Duration step, Optional<String> doubt) {
    // The clocks of successive leaders differ a little.
    static final Duration TOLERANCE = Duration.ofSeconds(1);

    // Even an idle cluster uploads a snapshot each day.
    private static final Duration SILENCE_MAX = Duration.ofDays(2);

    private record Point(long index, Instant time) {}

    /// For an inventory with a snapshot.
    static Moment of(Inventory inventory, Instant time) {
        List<Point> points = points(inventory);
        // The step after point i; -1 stands for the beginning. Of equal steps, the last counts.
        List<Integer> crossings = IntStream.range(-1, points.size())
                .filter(i -> (i < 0 || !points.get(i).time.isAfter(time))
                        && (i + 1 == points.size() || points.get(i + 1).time.isAfter(time)))
                .boxed()
                .toList();
        int best = Collections.min(
                crossings.reversed(),
                Comparator.comparing(i -> Duration.between(
                        i < 0 ? time : points.get(i).time, i + 1 == points.size() ? time : points.get(i + 1).time)));
        if (best < 0) {
            return new Moment(-1, false, time, Duration.ZERO, Optional.empty());
        }
        Point before = points.get(best);
        Instant after = best + 1 == points.size() ? time : points.get(best + 1).time;
        boolean disordered =
                points.subList(0, best).stream().anyMatch(each -> each.time.isAfter(before.time.plus(TOLERANCE)))
                        || points.subList(best + 1, points.size()).stream()
                                .anyMatch(each -> each.time.isBefore(after.minus(TOLERANCE)));
        boolean beyond = best + 1 == points.size() && time.isAfter(before.time);
        Optional<String> doubt = Optional.empty();
        if (disordered) {
            doubt = Optional.of("a clock was wrong, so the backup's dates are out of order around " + time
                    + ". This restore takes the smallest step across that time, from " + before.time + " to " + after);
        } else if (!beyond && isSilentBefore(inventory, before.time, time)) {
            doubt = Optional.of(
                    "the backup has no date from " + before.time + " to " + time
                            + ". Unless the cluster was stopped for that long, its clock was behind, and this state has later writes");
        }
        return new Moment(
                before.index,
                beyond,
                before.time,
                Duration.between(before.time, after),
                doubt.map(text -> text + ". Check the result, or use --revision"));
    }

    private static boolean isSilentBefore(Inventory inventory, Instant lastChange, Instant time) {
        Instant since = time.minus(SILENCE_MAX);
        return lastChange.isBefore(since)
                && inventory.snapshots().stream()
                        .noneMatch(each ->
                                each.time().isAfter(since) && !each.time().isAfter(time));
    }

    // A snapshot is dated by its upload, so it counts only where no changes lead to it.
    private static List<Point> points(Inventory inventory) {
        List<Point> points = new ArrayList<>();
        for (Chain chain : inventory.chains()) {
            points.add(new Point(chain.snapshot().index(), chain.snapshot().time()));
            chain.changes().forEach(each -> points.add(new Point(each.index(), each.time())));
            points.add(new Point(chain.last().index(), inventory.period(chain).to()));
        }
        return points;
    }
}
