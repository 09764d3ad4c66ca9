package io.muster.backup.format;

import io.muster.backup.store.ObjectStore;
import io.muster.storage.SnapshotContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Access to a target that may refuse to replace an object, and may not tell a missing object from a forbidden one.
public final class AppendOnly {
    /// Decides whether the object that has the name is as good as the one that was refused.
    interface Comparison {
        boolean matches(long storedSize) throws IOException;
    }

    private AppendOnly() {}

    /// Creates an object. It may exist already with these bytes, for example after a response was lost.
    public static void put(ObjectStore store, String name, byte[] bytes) throws IOException {
        put(store, name, out -> out.write(bytes), size -> {
            var stored = new ByteArrayOutputStream();
            store.get(name, in -> stored.write(in.readNBytes(bytes.length + 1)));
            return Arrays.equals(stored.toByteArray(), bytes);
        });
    }

    /// Finds out by listing.
    public static boolean exists(ObjectStore store, String name) throws IOException {
        return size(store, name).isPresent();
    }

    static void put(ObjectStore store, String name, SnapshotContent content, Comparison same) throws IOException {
        try {
            store.put(name, content);
        } catch (IOException refusal) {
            try {
                Optional<Long> size = size(store, name);
                if (size.isPresent() && same.matches(size.get())) {
                    return;
                }
            } catch (IOException e) {
                refusal.addSuppressed(e);
            }
            throw refusal;
        }
    }

    private static Optional<Long> size(ObjectStore store, String name) throws IOException {
        int start = name.lastIndexOf('/') + 1;
        String file = name.substring(start);
        List<Long> sizes = new ArrayList<>();
        store.list(name.substring(0, start), file.substring(0, file.length() - 1), file + "!", (found, size) -> {
            if (found.equals(file)) {
                sizes.add(size);
            }
        });
        return sizes.stream().findFirst();
    }
}
