package io.muster.http.server;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;

/// The HTTP requests that a stopping port lets finish: their responses may be large, and end by themselves.
public final class OpenTransfers {
    // etcd's default request timeout, for which it lets requests finish.
    private static final Duration GRACE = Duration.ofSeconds(7);

    private final Set<CompletionStage<Void>> open = ConcurrentHashMap.newKeySet();

    /// Adds a request that has not ended yet.
    public void add(Request request) {
        CompletionStage<Void> ended = new CompletableFuture<>();
        open.add(ended);
        Request.addCompletionListener(request, _ -> {
            open.remove(ended);
            ended.toCompletableFuture().complete(null);
        });
    }

    /// Completes when the requests that are open now have ended, or their time is up.
    public CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(
                        open.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, GRACE.toMillis(), TimeUnit.MILLISECONDS);
    }
}
