package io.muster.keyspace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class V2RequestTest {
    private static final Key KEY = Key.of("/a b/ü");
    private static final String PATH = "/v2/keys/a%20b/%C3%BC";

    @Test
    void changesAreWrittenAsTheOriginalClientWritesThem() {
        assertEquals(
                new V2Request("PUT", PATH + "?prevExist=false", "ttl=5&value=1+%2B+1"),
                V2Request.of(new Command.Create(KEY, false, "1 + 1", Duration.ofSeconds(5))));
        assertEquals(
                new V2Request("POST", PATH, "value="), V2Request.of(new Command.CreateInOrder(KEY, false, "", null)));
        assertEquals(
                new V2Request("PUT", PATH + "?prevIndex=7&prevValue=x", "value=y"),
                V2Request.of(new Command.CompareAndSwap(KEY, "y", null, new Condition("x", 7), false)));
        assertEquals(
                new V2Request("DELETE", PATH + "?dir=true&recursive=true", ""),
                V2Request.of(new Command.Delete(KEY, true, true)));
    }

    @Test
    void readsAndWatchesNameAllTheirParameters() {
        assertEquals(
                new V2Request("GET", PATH + "?quorum=true&recursive=false&sorted=true", ""),
                V2Request.of(new Read(KEY, false, true, Read.Consistency.LINEARIZABLE)));
        assertEquals(
                new V2Request("GET", PATH + "?recursive=true&wait=true&waitIndex=9", ""),
                V2Request.of(new WatchRequest(KEY, true, true, 9)));
    }
}
