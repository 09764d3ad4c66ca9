package io.muster.http.page;

import java.time.Duration;
import java.util.Optional;

/// Where an open page gets its updates from. Its methods may wait, and an exception ends the updates.
public interface LiveSource {
    /// Calls `changed` after each change, until it is closed. May be called from any thread.
    AutoCloseable subscribe(Runnable changed) throws Exception;

    /// Waits for whatever is slow, before [#now] takes a turn that other pages wait for.
    default void prepare() {}

    /// The page as it is now; empty when it has no updates any more. See [PageSender.Work].
    Optional<PageUpdate> now() throws Exception;

    /// How long the page may stay as it is when nobody tells of a change.
    default Duration patience() {
        return Duration.ofSeconds(20);
    }
}
