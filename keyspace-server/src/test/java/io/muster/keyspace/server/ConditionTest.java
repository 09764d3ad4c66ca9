package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.ServiceCondition;
import io.muster.common.os.ServiceCondition.Level;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What servers report to `node-agent status`, and what `etcdctl doctor` says about them.
@Tag("integration")
class ConditionTest {
    private Servers servers;
    private Place first;
    private Place third;
    private String cluster;
    private KeyspaceServer one;
    private KeyspaceServer two;
    private KeyspaceServer three;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        servers = new Servers(root);
        first = servers.place("first");
        Place second = servers.place("second");
        third = servers.place("third");
        cluster = "--initial-cluster=" + String.join(",", first.listed(), second.listed(), third.listed());
        one = servers.start(first, cluster);
        assertEquals(Level.WAITING, one.condition().level());
        two = servers.start(second, cluster);
        three = servers.start(third, cluster);
        await(one, Level.OK, "has a leader");
        await(two, Level.OK, "has a leader");
        await(three, Level.OK, "has a leader");
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void aMemberWithoutAQuorumWaits() {
        two.close();
        three.close();
        await(one, Level.WAITING, "no leader, and reaches 0 of 2");
    }

    @Test
    void aMemberThatNobodyReachesAtItsNewAddressSaysSo() throws Exception {
        String id = three.self().hexId();
        three.close();
        Place moved = servers.place("third");
        String mistyped =
                "--initial-advertise-peer-urls=" + servers.place("nobody").peerUrl();
        KeyspaceServer returned = servers.start(moved, mistyped);
        await(returned, Level.WAITING, "no other member reaches this one at its new peer URL");
        awaitDiagnosis("runs and connects from 127.0.0.1", "etcdctl member update " + id);

        String body = "{\"peerURLs\":[\"" + moved.peerUrl() + "\"]}";
        Eventually.await(
                "the update",
                () -> servers.send("PUT", first, "/v2/members/" + id, "application/json", body)
                                .statusCode()
                        == 204);
        await(returned, Level.NOTE, "the cluster lists it at " + moved.peerUrl());

        returned.close();
        await(servers.start(moved), Level.OK, "");
    }

    @Test
    void doctorSeesARestartLoop() throws Exception {
        for (int i = 0; i < 3; i++) {
            Eventually.await(
                    "its link",
                    () -> !one.view().caller(three.self().id()).address().isEmpty());
            three.close();
            Eventually.await(
                    "its loss",
                    () -> one.view().caller(three.self().id()).address().isEmpty());
            three = servers.start(third, cluster);
        }
        three.close();
        awaitDiagnosis("member third is unreachable", "within a minute, as in a restart loop");
    }

    @Test
    void aFallbackProxyFailsOnlyWhenTheClusterToleratesNoFailure() throws Exception {
        Place place = servers.place("proxy");
        ProxyServer configured = servers.startProxy(place, "--proxy=on", cluster);
        await(configured, Level.OK, "");
        configured.close();

        // Its data directory keeps it a proxy.
        RunningServer fallback = servers.start(place.flags("--initial-cluster=" + place.listed()), Map.of());
        await(fallback, Level.NOTE, "node-agent join");
        assertTrue(servers.get(place.clientUrl() + "/v2/config/local/proxy")
                .headers()
                .allValues(Diagnosis.PROXY_HEADER)
                .contains(Diagnosis.FALLBACK));

        three.close();
        await(fallback, Level.FAILED, "only 2 of 3 members run");

        String path = "/v2/members/" + three.self().hexId();
        Eventually.await(
                "the removal", () -> servers.send("DELETE", first, path, "", "").statusCode() < 500);
        awaitDiagnosis("has 2 of the 3 voters");
        await(fallback, Level.FAILED, "only 2 of 3 members run");

        one.close();
        two.close();
        await(fallback, Level.FAILED, "reaches no member");
    }

    @Test
    void anErrorAmongItsConditionsFailsAServerThatOtherwiseWorks() {
        var working = new ServiceCondition(Level.OK, "it has a leader");
        var warning = new Problem(false, "a", "", "slow", "wait");
        var error = new Problem(true, "b", "", "dead", "restart");

        assertEquals(working, ConditionReporter.withErrors(working, List.of(warning)));
        assertEquals(
                new ServiceCondition(Level.FAILED, "dead; restart"),
                ConditionReporter.withErrors(working, List.of(warning, error)));
    }

    private void awaitDiagnosis(String... parts) {
        Eventually.await("the diagnosis", () -> {
            String body = servers.get(first.clientUrl() + Diagnosis.PATH).body();
            return Stream.of(parts).allMatch(body::contains);
        });
    }

    private static void await(RunningServer server, Level level, String text) {
        Eventually.await(level + " with '" + text + "'", () -> {
            var condition = server.condition();
            return condition.level() == level && condition.text().contains(text);
        });
    }
}
