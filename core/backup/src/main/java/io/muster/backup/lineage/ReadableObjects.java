package io.muster.backup.lineage;

import io.muster.backup.store.ForwardingStore;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The view of a store in which an unreadable object is missing. Such an object then proves nothing, and blocks nothing
/// else. For one thread.
final class ReadableObjects extends ForwardingStore {
    private final Map<String, UnreadableObject> skipped = new TreeMap<>();

    ReadableObjects(ObjectStore store) {
        super(store);
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        try {
            super.get(name, reader);
        } catch (UnreadableObject e) {
            skipped.put(name, e);
            throw new NoSuchFileException(name);
        }
    }

    /// The objects that were unreadable since the last call.
    List<UnreadableObject> takeSkipped() {
        List<UnreadableObject> all = List.copyOf(skipped.values());
        skipped.clear();
        return all;
    }
}
