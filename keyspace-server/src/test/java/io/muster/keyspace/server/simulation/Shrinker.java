package io.muster.keyspace.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes a schedule that fails as short as it can, by leaving out moves while it still fails in the same way.
final class Shrinker {
    // Without a move, chance decides otherwise. So later passes try each part with some seeds.
    private static final int SEEDS = 4;
    private static final int RUNS_MAX = 3_000;

    private final Function<Schedule, @Nullable String> run;
    private final BooleanSupplier hasTime;
    private final String kind;
    private Schedule shortest;
    private int runs;

    private Shrinker(
            Schedule failing, String violation, Function<Schedule, @Nullable String> run, BooleanSupplier hasTime) {
        this.run = run;
        this.hasTime = hasTime;
        this.kind = kindOf(violation);
        this.shortest = failing;
    }

    /// @param run tells what is wrong after a schedule; null when nothing is
    /// @param hasTime whether another run may begin; if not, the result is the shortest schedule so far
    static Schedule shrink(
            Schedule failing, String violation, Function<Schedule, @Nullable String> run, BooleanSupplier hasTime) {
        Shrinker shrinker = new Shrinker(failing, violation, run, hasTime);
        shrinker.leaveOutParts(1);
        int before;
        do {
            before = shrinker.shortest.moves().size();
            shrinker.leaveOutParts(SEEDS);
        } while (shrinker.shortest.moves().size() < before);
        return shrinker.shortest;
    }

    private void leaveOutParts(int seeds) {
        for (int part = shortest.moves().size() / 2; part > 0; part /= 2) {
            leaveOut(part, seeds);
        }
    }

    private void leaveOut(int part, int seeds) {
        int from = 0;
        while (from < shortest.moves().size()) {
            List<Move> rest = new ArrayList<>(shortest.moves());
            rest.subList(from, Math.min(from + part, rest.size())).clear();
            if (!stillFails(rest, seeds)) {
                from += part;
            }
        }
    }

    private boolean stillFails(List<Move> moves, int seeds) {
        for (int i = 0; i < seeds && runs < RUNS_MAX && hasTime.getAsBoolean(); i++) {
            runs++;
            Schedule tried = shortest.with(moves).withSeed(shortest.seed() + i);
            String violation = run.apply(tried);
            if (violation != null && kindOf(violation).equals(kind)) {
                shortest = tried;
                return true;
            }
        }
        return false;
    }

    // Two violations are alike when only numbers, names of keys and values differ.
    private static String kindOf(String violation) {
        return Objects.requireNonNull(violation)
                .replaceAll("[^ ]*[0-9][^ ]*", "#")
                .replaceAll("#( and #)*", "#");
    }
}
