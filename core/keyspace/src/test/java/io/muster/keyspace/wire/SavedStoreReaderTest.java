package io.muster.keyspace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.Tree;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SavedStoreReaderTest {
    private static final String NEVER = "\"ExpireTime\":\"0001-01-01T00:00:00Z\"";

    @Test
    void a_tree_comes_with_its_indices_and_expirations() throws IOException {
        SavedStore store = read("""
                {"Path":"/","CreatedIndex":0,"ModifiedIndex":0,%1$s,"Value":"","Children":{
                  "b":{"Path":"/b","CreatedIndex":2,"ModifiedIndex":4,"ACL":"",
                       "ExpireTime":"2031-05-06T09:08:07.123456789+02:00","Value":"vé","Children":null},
                  "a":{"Path":"/a","CreatedIndex":3,"ModifiedIndex":3,%1$s,"Value":"","Children":{}}}}
                """.formatted(NEVER), "null");
        assertEquals(4, store.index());
        assertEquals(List.of("a", "b"), List.copyOf(store.root().children().keySet()));
        assertEquals(
                new Tree.File("vé", Instant.parse("2031-05-06T07:08:07.123456789Z"), 4, 2),
                store.root().children().get("b"));
        Tree.Directory empty =
                (Tree.Directory) Objects.requireNonNull(store.root().children().get("a"));
        assertEquals(0, empty.size());
        assertEquals(3, empty.createdIndex());
        assertEquals(List.of(), store.history());
    }

    @Test
    void a_history_has_a_slot_for_each_index_and_hides_refreshes() throws IOException {
        SavedStore store = read("{\"Children\":{}}", """
                {"EventHistory":{"Queue":{"Events":[
                  {"action":"delete","node":{"key":"/1/a","modifiedIndex":2,"createdIndex":1},
                   "prevNode":{"key":"/1/a","value":"x","modifiedIndex":1,"createdIndex":1}},
                  {"action":"set","refresh":true,"node":{"key":"/1/b","value":"","modifiedIndex":4,"createdIndex":4}},
                  null],"Size":2,"Front":0,"Back":2,"Capacity":1000},"StartIndex":2,"LastIndex":4}}""");
        Node before = new Node(Key.of("/1/a"), "x", false, null, 0, List.of(), 1, 1);
        Node after = new Node(Key.of("/1/a"), null, false, null, 0, List.of(), 2, 1);
        assertEquals(
                List.of(
                        new HistorySlot(2, new Event(Action.DELETE, after, before, 2)),
                        new HistorySlot(3, null),
                        new HistorySlot(4, null)),
                store.history());
    }

    @Test
    void a_key_may_have_any_depth() throws IOException {
        int depth = 100_000;
        SavedStore store =
                read("{\"Children\":{\"d\":".repeat(depth) + "{\"Children\":{}}" + "}}".repeat(depth), "null");
        Tree.Directory deepest = store.root();
        for (int i = 0; i < depth; i++) {
            deepest = (Tree.Directory) Objects.requireNonNull(deepest.children().get("d"));
        }
        assertEquals(0, deepest.children().size());
    }

    @Test
    void what_is_no_store_is_refused() {
        for (String bad : List.of("{\"Children\":null}", "{\"Children\":[]}", "7", "{\"Children\":{\"a\":1}}", "{")) {
            assertThrows(IOException.class, () -> read(bad, "null"), bad);
        }
        assertThrows(IOException.class, () -> read("{\"ExpireTime\":\"soon\",\"Children\":{}}", "null"));
        assertThrows(IOException.class, () -> read("{\"Children\":{}}", "{\"Events\":[{\"action\":\"get up\"}]}"));
        assertThrows(IOException.class, () -> SavedStoreReader.read(new ByteArrayInputStream(new byte[0])));
    }

    @Test
    void treeIsReadWithoutIndexOrHistory() throws IOException {
        byte[] json = """
                {"Root":{"Children":{"a":{"Value":"1","ExpireTime":null}}},"WatcherHub":[]}
                """.getBytes(StandardCharsets.UTF_8);
        Tree.Directory root = SavedStoreReader.readTree(new ByteArrayInputStream(json));
        assertEquals(new Tree.File("1", null, 0, 0), root.children().get("a"));
        assertThrows(IOException.class, () -> SavedStoreReader.read(new ByteArrayInputStream(json)));
    }

    private static SavedStore read(String root, String watcherHub) throws IOException {
        String json = "{\"Root\":" + root + ",\"WatcherHub\":" + watcherHub + ",\"CurrentIndex\":4,\"Stats\":{}}";
        return SavedStoreReader.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
    }
}
