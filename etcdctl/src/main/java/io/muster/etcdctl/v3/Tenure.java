package io.muster.etcdctl.v3;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A lock or leadership that lasts while it is renewed.
public interface Tenure {
    /// Completes with the reason when it has certainly ended.
    CompletableFuture<String> removed();

    /// Why it cannot be relied on; empty while it can.
    String loss();

    /// The time until its user should stop, unless it is renewed.
    Duration untilDoubt();

    /// The time until somebody else may have it.
    Duration untilEnd();
}
