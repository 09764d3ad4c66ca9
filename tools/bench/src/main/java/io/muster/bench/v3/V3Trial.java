package io.muster.bench.v3;

import io.muster.bench.table.Trial;

/// A trial that uses only the v3 API, so that any etcd can take part.
interface V3Trial extends Trial {
    @Override
    default boolean needsV2() {
        return false;
    }
}
