package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Responses that exceed the member's heap of 256 MB arrive whole and show one revision, while the reader keeps
/// stopping to write, delete and compact.
///
/// `-Dresponse.megabytes` is the size of the stream. The single responses have three quarters of that.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("load")
class LargeResponseIT {
    private static final int VALUE_BYTES = 10_000;
    private static final int KEYS = Integer.getInteger("response.megabytes", 400) * (1_000_000 / VALUE_BYTES);
    private static final int KEYS_PER_CHANGE = 100;
    /// Long enough to fill every buffer between the member and the reader.
    private static final Duration STALL = Duration.ofSeconds(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final NumberedKeys keys = new NumberedKeys("/large/", KEYS + ChangingKeys.MAX_DELETED, VALUE_BYTES);
    private StaticCluster member;
    private String url;
    private ChangingKeys store;

    private interface Transport {
        /// Passes on each key as it arrives, and returns the rest of the response.
        RangeResponse read(String url, RangeRequest request, Consumer<KeyValue> reader) throws IOException;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        List<String> server = List.of(Image.current().program("keyspace-server").toString());
        member = StaticCluster.start(WorkloadCluster.command(server), directory, 1);
        url = member.clientUrl(0);
        store = new ChangingKeys(url, keys);
    }

    @AfterAll
    void stop() {
        member.close();
        store.close();
    }

    @Test
    void rangeArrivesWhole() throws IOException {
        readDuringChanges(RangeReader::range, KEYS / 4 * 3);
    }

    @Test
    void rangeStreamArrivesWhole() throws IOException {
        readDuringChanges(RangeReader::stream, KEYS);
    }

    @Test
    void gatewayRangeArrivesWhole() throws IOException {
        readDuringChanges(LargeResponseIT::throughGateway, KEYS / 4 * 3);
    }

    private void readDuringChanges(Transport transport, int leastKeys) throws IOException {
        int end = leastKeys + ChangingKeys.MAX_DELETED;
        ChangingKeys.State state = store.state();
        AtomicInteger received = new AtomicInteger();

        RangeResponse rest =
                transport.read(url, keys.range().setRangeEnd(keys.key(end)).build(), found -> {
                    state.check(found);
                    int count = received.incrementAndGet();
                    if (count % KEYS_PER_CHANGE == 0) {
                        store.change();
                    }
                    if (count == leastKeys / 4) {
                        store.compact();
                        LockSupport.parkNanos(STALL.toNanos());
                    }
                });

        assertEquals(state.countBelow(end), received.get());
        assertEquals(state.countBelow(end), rest.getCount());
        assertEquals(state.revision(), rest.getHeader().getRevision());
        assertFalse(rest.getMore());
    }

    private static RangeResponse throughGateway(String url, RangeRequest range, Consumer<KeyValue> reader)
            throws IOException {
        String body = JSON.writeValueAsString(Map.of(
                "key",
                range.getKey().toByteArray(),
                "range_end",
                range.getRangeEnd().toByteArray()));
        var request = HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response = client.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
                    .join();
            try (JsonParser json = JSON.createParser(response.body())) {
                assertEquals(200, response.statusCode());
                return parse(json, reader);
            }
        }
    }

    private static RangeResponse parse(JsonParser json, Consumer<KeyValue> reader) throws IOException {
        RangeResponse.Builder rest = RangeResponse.newBuilder();
        assertEquals(JsonToken.START_OBJECT, json.nextToken());
        for (String field; (field = json.nextFieldName()) != null; ) {
            json.nextToken();
            switch (field) {
                case "header" ->
                    rest.getHeaderBuilder()
                            .setRevision(tree(json).path("revision").asLong());
                case "count" -> rest.setCount(json.getValueAsLong());
                case "more" -> rest.setMore(json.getBooleanValue());
                case "kvs" -> {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        JsonNode kv = tree(json);
                        reader.accept(KeyValue.newBuilder()
                                .setKey(decoded(kv.path("key")))
                                .setValue(decoded(kv.path("value")))
                                .setModRevision(kv.path("mod_revision").asLong())
                                .build());
                    }
                }
                default -> throw new AssertionError("unexpected field " + field);
            }
        }
        assertNull(json.nextToken());
        return rest.build();
    }

    private static JsonNode tree(JsonParser json) throws IOException {
        return json.readValueAsTree();
    }

    private static ByteString decoded(JsonNode base64) {
        return ByteString.copyFrom(Base64.getDecoder().decode(base64.asText()));
    }
}
