package io.muster.keyspace.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The reader of the JSON in which etcd 0.4, 2 and 3 save their store. It reads piece by piece, so only the
/// resulting tree is in memory.
///
/// Unknown members are skipped, such as `ACL`, which only etcd 0.4 writes.
public final class SavedStoreReader {
    // The original has no limits either, neither for a value nor for the depth of a key.
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            // Most names occur once or twice, so they are no use in the table of all strings.
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .build();

    private SavedStoreReader() {}

    /// Reads a store up to its end. Closes nothing.
    ///
    /// @throws IOException when the bytes cannot be read, or are not a store
    public static SavedStore read(InputStream from) throws IOException {
        return read(from, false);
    }

    /// Like [#read(InputStream)], but needs neither the index nor a valid history.
    public static Tree.Directory readTree(InputStream from) throws IOException {
        return read(from, true).root();
    }

    private static SavedStore read(InputStream from, boolean treeOnly) throws IOException {
        try (JsonParser json = FACTORY.createParser(from)) {
            json.disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
            expect(json, json.nextToken(), JsonToken.START_OBJECT);
            Tree.Directory root = null;
            long index = treeOnly ? 0 : -1;
            SavedHistory history = new SavedHistory();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                switch (treeOnly && !name.equals("Root") ? "" : name) {
                    case "Root" -> root = tree(json);
                    case "CurrentIndex" -> index = json.getLongValue();
                    case "WatcherHub" -> history.read(json);
                    default -> json.skipChildren();
                }
            }
            if (root == null || index < 0) {
                throw new IOException("it has no root or no index");
            }
            return new SavedStore(root, index, history.slots(index));
        } catch (JsonProcessingException e) {
            throw new IOException(
                    "its JSON is wrong at byte " + e.getLocation().getByteOffset() + ": " + e.getOriginalMessage(), e);
        } catch (DateTimeException | IllegalArgumentException e) {
            throw new IOException("it has an unusable value: " + e.getMessage(), e);
        }
    }

    static void expect(JsonParser json, @Nullable JsonToken found, JsonToken due) throws IOException {
        if (found != due) {
            throw new IOException("its JSON has " + found + " instead of " + due + " at "
                    + json.currentLocation().offsetDescription());
        }
    }

    /// A time as Go writes it; null for its zero time, which means never.
    public static @Nullable Instant time(String text) {
        return text.startsWith("0001-01-01T")
                ? null
                : OffsetDateTime.parse(text).toInstant();
    }

    // A loop with a stack of its own, because a tree may be deeper than the thread's stack allows.
    private static Tree.Directory tree(JsonParser json) throws IOException {
        expect(json, json.currentToken(), JsonToken.START_OBJECT);
        Deque<Opened> open = new ArrayDeque<>();
        open.push(new Opened(""));
        while (true) {
            Opened node = open.element();
            JsonToken token = json.nextToken();
            if (token == JsonToken.FIELD_NAME && node.isListing) {
                Opened child = new Opened(json.currentName());
                expect(json, json.nextToken(), JsonToken.START_OBJECT);
                open.push(child);
            } else if (token == JsonToken.FIELD_NAME) {
                json.nextToken();
                node.read(json);
            } else if (node.isListing) {
                expect(json, token, JsonToken.END_OBJECT);
                node.isListing = false;
            } else {
                expect(json, token, JsonToken.END_OBJECT);
                open.pop();
                if (open.isEmpty()) {
                    return node.directory();
                }
                open.element().add(node);
            }
        }
    }

    /// A node whose end has not been read yet.
    private static final class Opened {
        private final String name;
        private String value = "";
        private @Nullable Instant expiration;
        private long modifiedIndex;
        private long createdIndex;

        // Null for a file.
        private @Nullable SortedMap<String, Tree> children;

        // Whether the parser is among the children.
        private boolean isListing;

        Opened(String name) {
            this.name = name;
        }

        void read(JsonParser json) throws IOException {
            if (json.currentToken() == JsonToken.VALUE_NULL) {
                return;
            }
            switch (json.currentName()) {
                case "Value" -> value = json.getText();
                case "CreatedIndex" -> createdIndex = json.getLongValue();
                case "ModifiedIndex" -> modifiedIndex = json.getLongValue();
                case "ExpireTime" -> expiration = json.getTextLength() == 0 ? null : time(json.getText());
                case "Children" -> {
                    expect(json, json.currentToken(), JsonToken.START_OBJECT);
                    children = new TreeMap<>(Key.NAME_ORDER);
                    isListing = true;
                }
                default -> json.skipChildren();
            }
        }

        void add(Opened child) throws IOException {
            if (children == null) {
                throw new IOException("its file " + name + " has children");
            }
            children.put(child.name, child.children == null ? child.file() : child.directory());
        }

        private Tree.File file() {
            return new Tree.File(value, expiration, modifiedIndex, createdIndex);
        }

        Tree.Directory directory() throws IOException {
            if (children == null) {
                throw new IOException("its root is not a directory");
            }
            return new Tree.Directory(TreePMap.fromSortedMap(children), expiration, modifiedIndex, createdIndex);
        }
    }
}
