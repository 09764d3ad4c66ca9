package io.muster.backup.store;

import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/// A store that passes each call to another, for subclasses that change some calls.
public abstract class ForwardingStore implements ObjectStore {
    private final ObjectStore store;

    protected ForwardingStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public void put(String name, SnapshotContent content) throws IOException {
        store.put(name, content);
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        store.get(name, reader);
    }

    @Override
    public void list(String folder, String after, String before, Visitor visitor) throws IOException {
        store.list(folder, after, before, visitor);
    }

    @Override
    public List<String> first(String folder, String after, int count) throws IOException {
        return store.first(folder, after, count);
    }

    @Override
    public List<String> folders() throws IOException {
        return store.folders();
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }

    @Override
    public void discardUnfinished(String folder, Instant now, Instant superseded) throws IOException {
        store.discardUnfinished(folder, now, superseded);
    }

    @Override
    public void close() {
        store.close();
    }
}
