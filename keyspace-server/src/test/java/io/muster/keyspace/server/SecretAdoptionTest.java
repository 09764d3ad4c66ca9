package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A plain cluster adopts a secret member by member, as the manual describes it.
@Tag("integration")
class SecretAdoptionTest {
    private static final String JSON = "application/json";

    @TempDir
    Path root;

    private SecureServers secure;
    private final Map<Place, KeyspaceServer> running = new LinkedHashMap<>();
    private final List<String> acknowledged = new ArrayList<>();

    @BeforeEach
    void prepare() throws Exception {
        secure = new SecureServers(root);
    }

    @AfterEach
    void stop() {
        secure.close();
    }

    @Test
    void clusterKeepsItsQuorumAndItsDataAndEndsClosed() throws Exception {
        List<Place> places = List.of(secure.place("a"), secure.place("b"), secure.place("c"));
        Place first = places.getFirst();
        String initial = SecureServers.initialCluster(
                places.stream().map(SecretAdoptionTest::plain).toArray(Place[]::new));
        for (Place place : places) {
            running.put(place, secure.servers.start(plain(place), initial));
        }
        write(plain(first));
        Place proxy = secure.place("proxy");
        try (var _ = secure.servers.startProxy(plain(proxy), "--proxy=on", initial)) {
            write(plain(proxy));
        }

        stop(first);
        String refusal = String.valueOf(
                assertThrows(StartFailure.class, () -> secure.start(first)).getMessage());
        assertTrue(refusal.contains("--cluster-secret-transition"), refusal);

        for (Place place : places) {
            restartInTransition(place, plain(place));
        }
        for (Place place : places) {
            String path = "/v2/members/"
                    + Objects.requireNonNull(running.get(place)).self().hexId();
            Place other = places.get((places.indexOf(place) + 1) % places.size());
            Eventually.await(
                    "the update",
                    () -> secure.servers
                                    .send("PUT", other, path, JSON, peerUrls(place))
                                    .statusCode()
                            == 204);
            restartInTransition(place, place);
        }
        for (Place place : places) {
            stop(place);
            running.put(place, secure.start(place));
            write(place);
        }

        secure.startProxy(proxy, secure.place("gone"));
        write(proxy);

        for (Place place : places) {
            String keys = secure.servers
                    .get(place.clientUrl() + "/v2/keys/?quorum=true")
                    .body();
            acknowledged.forEach(key -> assertTrue(keys.contains('"' + key + '"'), keys));
            assertThrows(IOException.class, () -> secure.servers.put(plain(place), "/open", "yes"));
        }
        for (String path : List.of("/v2/members", "/v3/cluster/member/add")) {
            var added = secure.servers.send("POST", first, path, JSON, peerUrls(secure.servers.place("d")));
            assertEquals(400, added.statusCode());
            assertTrue(added.body().contains("use https"), added.body());
        }
    }

    private void restartInTransition(Place place, Place advertised) throws Exception {
        stop(place);
        running.put(
                place,
                secure.start(
                        advertised,
                        "--cluster-secret-transition",
                        "--listen-client-urls=" + plain(place).clientUrl() + "," + place.clientUrl()));
        write(plain(place));
        write(place);
    }

    private void stop(Place place) {
        Objects.requireNonNull(running.get(place)).close();
    }

    private void write(Place via) {
        String key = "/key" + acknowledged.size();
        Eventually.await("a write to " + via.clientUrl(), () -> secure.servers.put(via, key, "value") / 100 == 2);
        acknowledged.add(key);
    }

    private static String peerUrls(Place place) {
        return "{\"peerURLs\":[\"" + place.peerUrl() + "\"]}";
    }

    private static Place plain(Place place) {
        return new Place("http", place.name(), place.dataDir(), place.client(), place.peer());
    }
}
