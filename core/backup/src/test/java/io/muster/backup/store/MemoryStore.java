package io.muster.backup.store;

import io.muster.storage.SnapshotContent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/// Objects in memory, with a count of the pages that S3 would send for their listings.
public final class MemoryStore implements ObjectStore {
    private static final int PAGE = 1_000;

    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    public final Set<String> archived = new HashSet<>();
    public final Set<String> written = new HashSet<>();
    public int pages;
    public Duration pageTime = Duration.ZERO;

    @Override
    public void put(String name, SnapshotContent content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        content.writeTo(bytes);
        objects.put(name, bytes.toByteArray());
        written.add(name);
    }

    @Override
    public void get(String name, Reader reader) throws IOException {
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        if (archived.contains(name)) {
            throw UnreadableObject.archived(name);
        }
        reader.read(new ByteArrayInputStream(bytes));
    }

    @Override
    public void list(String folder, String after, String before, Visitor visitor) throws IOException {
        List<String> names = List.copyOf(
                objects.subMap(folder + after, false, folder + before, false).keySet());
        sendPage();
        for (int i = 0; i < names.size(); i++) {
            visitor.visit(names.get(i).substring(folder.length()), 1);
            if ((i + 1) % PAGE == 0) {
                sendPage();
            }
        }
    }

    @Override
    public List<String> first(String folder, String after, int count) {
        sendPage();
        return objects.subMap(folder + after, false, folder + "~", false).keySet().stream()
                .limit(count)
                .map(name -> name.substring(folder.length()))
                .toList();
    }

    @Override
    public List<String> folders() {
        sendPage();
        return objects.keySet().stream()
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public void delete(String name) {
        objects.remove(name);
    }

    @Override
    public void discardUnfinished(String folder, Instant now, Instant superseded) {}

    @Override
    public void close() {}

    public Set<String> names() {
        return Set.copyOf(objects.keySet());
    }

    private void sendPage() {
        pages++;
        LockSupport.parkNanos(pageTime.toNanos());
    }
}
