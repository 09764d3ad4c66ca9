package io.muster.keyspace.server.pod;

import io.muster.common.os.Reason;
import io.muster.keyspace.server.config.PodSettings;
import io.muster.keyspace.server.succession.HeartbeatStore;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The cluster's heartbeat, as an entry of the StatefulSet's ConfigMap. The chart renders no entries, so an
/// upgrade or a sync keeps it.
///
/// A copy of the ConfigMap, as in another Kubernetes cluster, has no heartbeat. The old pods never renew that
/// copy, so it would look stale while they run.
public record PodHeartbeat(PodSettings pod) implements HeartbeatStore {
    private static final String TEXT = "heartbeat";
    private static final String WRITTEN_TO = "heartbeat-uid";
    // After a succession, each of up to nine pods changes its own entry.
    private static final int ATTEMPTS = 10;

    private interface Call<T> {
        T on(RecordApi api) throws IOException, InterruptedException;
    }

    @Override
    public String name() {
        return "the ConfigMap " + pod.set();
    }

    @Override
    public CompletableFuture<Content> read() {
        return call(api -> in(api.read()));
    }

    @Override
    public CompletableFuture<Optional<Content>> replace(Content before, String text) {
        return call(api -> swap(api, before, text));
    }

    static Content in(RecordApi.Entries entries) {
        boolean original = entries.uid().equals(entries.values().get(WRITTEN_TO));
        return new Content(original ? entries.values().getOrDefault(TEXT, "") : "", entries.uid());
    }

    /// The entries that a renewal leaves unchanged.
    static Map<String, String> others(RecordApi.Entries entries) {
        Map<String, String> values = new TreeMap<>(entries.values());
        values.remove(TEXT);
        values.remove(WRITTEN_TO);
        return values;
    }

    /// Only another heartbeat overtakes this one; a change of any other entry does not.
    static Optional<Content> swap(RecordApi api, Content before, String text) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            RecordApi.Entries entries = api.read();
            if (!in(entries).equals(before)) {
                return Optional.empty();
            }
            Map<String, String> values = others(entries);
            values.put(TEXT, text);
            values.put(WRITTEN_TO, entries.uid());
            if (api.replace(entries, values)) {
                return Optional.of(new Content(text, entries.uid()));
            }
        }
        throw new IOException("another program keeps changing the ConfigMap");
    }

    private <T> CompletableFuture<T> call(Call<T> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (var api = new KubernetesApi(pod)) {
                        return call.on(api);
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(new IOException(
                                "cannot use the Kubernetes API at " + pod.api() + ": " + Reason.of(e), e));
                    }
                },
                Thread.ofVirtual().name("heartbeat request")::start);
    }
}
