package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.ClusterLookup;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.testing.Eventually;
import io.muster.testing.OldData;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A token with published addresses, and its cluster, as release 0.3.0 left them.
class StoredTokenTest {
    private static final String TOKEN = "ce133a1f71934356d3760a2ac69db4a0";
    private static final String MEMBER_ID = "3c0cd1779aba42b5";
    private static final long CLUSTER_ID = 0xfc86b5515cdee2e9L;
    private static final String KEY = "MCowBQYDK2VwAyEAizSO4He5EabTm77doAFXnVUP85fQbuYikx2Wht7LuJo";
    private static final String PEER_URL = "http://127.0.0.1:23992";

    @TempDir
    private Path root;

    private LocalService service;
    private LocalNodes nodes;

    @BeforeEach
    void start() throws Exception {
        OldData.unpack(OldData.TOKEN_OF_4DCD54F2, root);
        nodes = new LocalNodes(root);
        service = LocalService.start("--data-dir=" + root.resolve("service"));
        Eventually.await(
                "the token", () -> service.get("/" + TOKEN + "/_cluster").statusCode() == 200);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        service.close();
    }

    @Test
    void serviceAndClientsAcceptThePublicationOf030() throws Exception {
        String publication = Files.readString(root.resolve("publication.txt"));
        assertEquals(publication, get("/_cluster").at("/node/value").asText());
        assertTrue(TokenCredential.isSigned(publication, KEY));
        JsonNode status = get("/_status");
        assertEquals("complete", status.at("/state").asText());
        assertEquals("old=" + PEER_URL, status.at("/members/0/value").asText());
        assertEquals(Long.toHexString(CLUSTER_ID), status.at("/cluster/id").asText());

        assertEquals(Optional.of(publication(1, KEY, PEER_URL)), lookUp(discoveryFlag()));
        assertEquals(
                Optional.of(publication(1, KEY, PEER_URL)),
                lookUp("--discovery-token=" + TOKEN, "--discovery-endpoints=" + service.url()));
    }

    @Test
    void onlyTheClusterOf030ReplacesItsPublication() throws Exception {
        TokenCredential other = TokenCredential.generate(new SecureRandom());
        String foreign = URLEncoder.encode(other.sign(publication(2, other.key(), PEER_URL)), UTF_8);
        assertEquals(
                401,
                service.send("PUT", "/" + TOKEN + "/_cluster", "value=" + foreign)
                        .statusCode());

        LocalNodes.Place place = nodes.place("old");
        KeyspaceServer member = LocalNodes.founded(nodes.run(place, List.of(discoveryFlag())));
        assertEquals(CLUSTER_ID, member.clusterId());
        HttpRequest move = HttpRequest.newBuilder(URI.create(place.clientUrl() + "/v2/members/" + MEMBER_ID))
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString("{\"peerURLs\":[\"" + place.peerUrl() + "\"]}"))
                .build();
        Eventually.await("the new peer URL", () -> service.send(move).statusCode() == 204);

        Eventually.await("the next publication", () -> lookUp(discoveryFlag())
                .equals(Optional.of(publication(2, KEY, place.peerUrl()))));
    }

    private static PublishedCluster publication(long sequence, String key, String peerUrl) {
        MemberInfo member = new MemberInfo(Long.parseUnsignedLong(MEMBER_ID, 16), "old", List.of(peerUrl), List.of());
        return new PublishedCluster(CLUSTER_ID, sequence, key, List.of(member));
    }

    /// What a new server with these flags reads at the token.
    private static Optional<PublishedCluster> lookUp(String... flags) throws Exception {
        return ClusterLookup.published(ServerConfig.parse(List.of(flags), Map.of()));
    }

    private String discoveryFlag() {
        return "--discovery=" + service.url() + "/" + TOKEN;
    }

    private JsonNode get(String path) throws Exception {
        return new ObjectMapper().readTree(service.get("/" + TOKEN + path).body());
    }
}
