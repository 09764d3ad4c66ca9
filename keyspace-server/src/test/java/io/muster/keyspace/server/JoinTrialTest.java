package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.MemberView;
import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class JoinTrialTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void onlyTheResponseOfTheVoterCounts(@TempDir Path root) throws Exception {
        try (var servers = new Servers(root)) {
            Place place = servers.place("a");
            MemberView running = servers.start(place).view();
            ServerConfig config =
                    ServerConfig.parse(place.flags("--initial-cluster=" + place.listed(), "--join=auto"), Map.of());
            Eventually.await("a write", LIMIT, () -> servers.put(place, "/a", "1") < 300);
            Eventually.await("the history", LIMIT, () -> running.history() != 0);
            long cluster = running.clusterId();
            long history = running.history();
            long id = running.id();

            assertEquals("", result(config, cluster, history, id));
            for (String other : List.of(
                    result(config, cluster + 1, history, id),
                    result(config, cluster, history + 1, id),
                    result(config, cluster, history, id + 1))) {
                assertTrue(other.contains(place.clientUrl() + " does not identify itself as member a"), other);
            }
        }
    }

    // A busy machine may miss the trial's timeout, so it is repeated until the server has responded.
    private static String result(ServerConfig config, long cluster, long history, long id) {
        var trial = new JoinTrial(config, config.join().orElseThrow(), cluster, history);
        var voter = new MemberInfo(id, "a", config.peerUrls(), config.clientUrls());
        return Eventually.await(
                "a response",
                LIMIT,
                () -> text(trial.obstacle(List.of(voter))),
                text -> text.isEmpty() || text.contains("identify"));
    }

    private static String text(Optional<Rehearsal> obstacle) {
        return obstacle.map(Rehearsal::toString).orElse("");
    }
}
