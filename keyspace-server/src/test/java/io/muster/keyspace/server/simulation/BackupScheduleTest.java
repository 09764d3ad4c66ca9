package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.simulation.Coverage.Item;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each disaster takes effect, and leads to the check that it is meant for.
class BackupScheduleTest {
    private static final String START =
            "members 1; 0 target 1000 2000 0; 2000 write 1 0 8 0; 3000 image-all 0; 4000 write 1 1 8 0; ";

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
        EXPIRED_OBJECT   | 9000 check-backup
        UNBROKEN_BACKUP  | 3500 target-down; 4500 kill 1; 4600 start 1
        NO_LACK          | 5000 lose-all; 5000 restore-backup 0 1500
        NO_LACK          | 5000 lose-all; 5000 start-empty 1
        REPORTED_LACK    | 5000 lose-all; 5000 start-empty 0
        EXPIRED_TIMELINE | 5000 lose-all; 5000 target-down; 5000 boot-images 0 0; 7000 write 1 2 8 0
        REFUSED_DEFAULT  | 3000 boot-images 0 0; 6000 visit 0; 6000 write 1 2 8 0; 8000 check-backup
        """)
    void aDisasterLeadsToItsCheck(Item expected, String moves) {
        Simulation.Result result = run(START + moves);

        assertNull(result.violation(), () -> String.join("\n", result.story()));
        assertTrue(result.coverage().of(expected) > 0, result.coverage()::toString);
        assertEquals(1, result.coverage().of(Item.BACKUP_LAG));
    }

    @Test
    void aMemberWithItsOwnDirectoryProvesItsEarlierTimelineAfterASnapshot() {
        Simulation.Result result =
                run("members 3; 0 target 1000 0 2; 5000 write 0 0 8 0; 7000 kill 1" + missedWrites(1, 7_000));

        assertNull(result.violation(), () -> String.join("\n", result.story()));
        assertEquals(1, result.coverage().of(Item.PROVED_GAP));
        assertEquals(0, result.coverage().of(Item.DROPPED_TIMELINE));
    }

    @Test
    void aProofArrivesWhileTheV3StoreIsIdle() {
        Simulation.Result result = run("members 3; 0 target 1000 0 2; 4000 call 1 1; 4100 call 1 2; 4200 call 1 3;"
                + " 4300 call 1 4; 5000 write 0 0 8 0; 7000 kill 1" + missedWrites(1, 7_000));

        assertNull(result.violation(), () -> String.join("\n", result.story()));
        assertEquals(1, result.coverage().of(Item.PROVED_GAP));
        assertEquals(0, result.coverage().of(Item.DROPPED_TIMELINE));
    }

    @Test
    void aSnapshotFromAClusterOnOldDisksProvesNothing() {
        Simulation.Result result = run("members 3; 0 target 1000 0 2; 6000 image-all 0; 6500 write 0 0 8 0;"
                + " 8000 lose-all; 8000 boot-images 0 1" + missedWrites(1, 12_000));

        assertNull(result.violation(), () -> String.join("\n", result.story()));
        assertEquals(3, result.coverage().of(Item.REPORTED_LACK));
    }

    @Test
    void proofsOutlastAnOutageInWhichEveryMemberGetsASnapshot() {
        StringBuilder schedule =
                new StringBuilder("members 3; 0 target 1000 0 0; 3000 write 0 0 8 0; 5000 target-down");
        for (int id = 1; id <= 3; id++) {
            int at = 14_000 * id - 7_000;
            schedule.append("; %d kill %d".formatted(at, id)).append(missedWrites(id, at));
            schedule.append("; %d write 0 0 8 0; %d check-backup".formatted(at + 6_000, at + 13_000));
        }

        Simulation.Result result = run(schedule.toString());

        assertNull(result.violation(), () -> String.join("\n", result.story()));
        assertTrue(result.story().stream().anyMatch(line -> line.contains("-2/snapshots/")));
        assertEquals(0, result.coverage().of(Item.DROPPED_TIMELINE));
    }

    // So many that the member needs a snapshot when it starts, five seconds later.
    private static String missedWrites(int member, int millis) {
        return IntStream.range(0, 100)
                        .mapToObj(i -> "; %d write 0 1 8 0".formatted(millis + 3_000 + 15 * i))
                        .collect(Collectors.joining())
                + "; %d start %d".formatted(millis + 5_000, member);
    }

    @Test
    void threadsLeaveARunReproducible() {
        String schedule = START.replace("members 1", "members 3")
                + "1000 target-slow 200; 1000 target-flaky 20; 4100 stop 0; 4200 boot-images 0 1; 6000 target-up";

        Simulation.Result first = run(schedule);
        Simulation.Result second = run(schedule);

        assertNull(first.violation());
        assertEquals(first.story(), second.story());
        assertEquals(first.steps(), second.steps());
    }

    private static Simulation.Result run(String schedule) {
        return Simulation.run(Schedule.parse(List.of(schedule.split("; "))));
    }
}
