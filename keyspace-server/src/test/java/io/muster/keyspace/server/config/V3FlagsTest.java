package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class V3FlagsTest {
    @Test
    void defaultsAreThoseOfTheSettings() throws Exception {
        assertEquals(V3Settings.DEFAULT, settings());
    }

    @Test
    void retentionIsHoursADurationOrRevisions() throws Exception {
        assertEquals(
                new V3Settings.AutoCompaction.Periodic(Duration.ofHours(8)),
                settings("--auto-compaction-retention=8").autoCompaction());
        assertEquals(
                new V3Settings.AutoCompaction.Periodic(Duration.ofMinutes(90)),
                settings("--auto-compaction-retention=1h30m").autoCompaction());
        assertEquals(
                new V3Settings.AutoCompaction.Revisions(1000),
                settings("--auto-compaction-mode=revision", "--auto-compaction-retention=1000")
                        .autoCompaction());
        assertEquals(
                new V3Settings.AutoCompaction.Off(),
                settings("--auto-compaction-retention=0s").autoCompaction());
        assertEquals(
                new V3Settings.AutoCompaction.Off(),
                settings("--auto-compaction-mode=revision", "--auto-compaction-retention=5m")
                        .autoCompaction());
    }

    @Test
    void acceptsEtcdsLargestAndNegativeValues() throws Exception {
        V3Settings settings = settings("--max-concurrent-streams=0", "--quota-backend-bytes=-1", "--bcrypt-cost=99");

        assertEquals(V3Settings.DEFAULT, settings);
        assertEquals(
                Integer.MAX_VALUE,
                settings("--max-concurrent-streams=4294967295").maxConcurrentStreams());
        assertEquals(8L << 30, settings("--quota-backend-bytes=8589934592").quotaBytes());
    }

    @Test
    void experimentalNameAppliesUnlessTheOtherIsGiven() throws Exception {
        String old = "--experimental-watch-progress-notify-interval=5s";

        assertEquals(Duration.ofSeconds(5), settings(old).progressNotifyInterval());
        assertEquals(
                Duration.ofSeconds(7),
                settings(old, "--watch-progress-notify-interval=7s").progressNotifyInterval());
    }

    @Test
    void leastTtlFollowsTheElectionTimeout() throws Exception {
        assertEquals(8, settings("--election-timeout=5000").minLeaseTtl());
    }

    private static V3Settings settings(String... flags) throws Exception {
        return ServerConfig.parse(List.of(flags), Map.of()).v3();
    }
}
