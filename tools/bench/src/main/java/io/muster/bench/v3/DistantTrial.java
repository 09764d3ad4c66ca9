package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Puts at a leader whose followers are a round trip of 50 ms away.
final class DistantTrial implements V3Trial {
    private static final int CLIENTS = 16;
    private static final Row RATE = Row.higher("distant-puts", "puts/s, 16 clients, 50 ms between members");

    @Override
    public List<Row> rows() {
        return List.of(RATE);
    }

    @Override
    public List<String> options() {
        return List.of("--rounds=N", "--seconds=N", "--warm-up=SECONDS");
    }

    @Override
    public void run(Stage stage) throws IOException {
        Duration warmUp = Duration.ofSeconds(stage.options().number("--warm-up", 40, 1, 3600));
        Target.withEach(stage, Duration.ofMillis(50), targets -> {
            stage.progress("measuring " + RATE.word());
            for (Target target : targets) {
                Load.run(target.leaderUrl(), 4 * CLIENTS, target.keys()::putter, warmUp);
            }
            for (int round = 0; round < stage.rounds(5); round++) {
                for (Target target : targets) {
                    Load.Result result =
                            Load.run(target.leaderUrl(), CLIENTS, target.keys()::putter, stage.roundLength(3));
                    stage.results().add(RATE, target.peer(), result.perSecond());
                }
            }
        });
    }
}
