package io.muster.api.v3.call;

import java.util.List;

/// One service of the v3 API.
public interface V3Service {
    List<V3Method<?, ?>> methods();

    /// Called about every 100 ms, on one thread. It must not block.
    default void tick() {}

    /// Called when the member stops.
    default void close() {}
}
