package io.muster.fleet.store;

import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitSummary;
import io.muster.keyspace.Node;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A cache of stored unit files by hash. Only summaries are held strongly. Files are read one at a time and shared
/// by all readers, so neither their total size nor concurrent requests can exhaust the heap.
public final class UnitFiles {
    // more than this are read in one pass over the directory
    private static final int SINGLE_READS = 10;

    private final FleetKeys keys;
    private final Map<String, Cached> cache = new ConcurrentHashMap<>();

    private record Cached(UnitSummary summary, SoftReference<UnitFile> file) {}

    UnitFiles(FleetKeys keys) {
        this.keys = keys;
    }

    /// The file; empty when it is missing or malformed.
    public Optional<UnitFile> file(String hash) {
        return cachedFile(hash).or(() -> read(hash));
    }

    private Optional<UnitFile> cachedFile(String hash) {
        return Optional.ofNullable(cache.get(hash)).map(cached -> cached.file.get());
    }

    /// The summary of a file that has been read before.
    public Optional<UnitSummary> cachedSummary(String hash) {
        return Optional.ofNullable(cache.get(hash)).map(Cached::summary);
    }

    /// The summaries by hash, without missing or malformed files.
    public synchronized Map<String, UnitSummary> summaries(Set<String> hashes) {
        prefetch(hashes.stream().filter(hash -> !cache.containsKey(hash)));
        Map<String, UnitSummary> summaries = new HashMap<>();
        hashes.forEach(hash -> cachedSummary(hash).ifPresent(summary -> summaries.put(hash, summary)));
        return summaries;
    }

    synchronized void prefetch(Stream<String> hashes) {
        Set<String> missing = hashes.filter(hash -> cachedFile(hash).isEmpty()).collect(Collectors.toSet());
        if (missing.size() <= SINGLE_READS) {
            missing.forEach(this::read);
            return;
        }
        keys.client().forEachChild(keys.under(Registry.UNIT), node -> {
            if (missing.contains(node.key().name())) {
                add(node);
            }
        });
    }

    /// Forgets all other files.
    public synchronized void retain(Set<String> hashes) {
        cache.keySet().retainAll(hashes);
    }

    private synchronized Optional<UnitFile> read(String hash) {
        return cachedFile(hash)
                .or(() -> keys.client().read(keys.under(Registry.UNIT, hash)).flatMap(this::add));
    }

    private Optional<UnitFile> add(Node node) {
        Optional<UnitFile> parsed = FleetKeys.value(node).flatMap(StoredJson::unit);
        parsed.ifPresent(
                file -> cache.put(node.key().name(), new Cached(UnitSummary.of(file), new SoftReference<>(file))));
        return parsed;
    }
}
