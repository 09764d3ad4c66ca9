package io.muster.keyspace.server.pod;

import java.io.IOException;
import java.util.Map;

/// The part of the Kubernetes API that holds a StatefulSet's size and its ConfigMap. Each call blocks.
interface RecordApi {
    /// One version of the ConfigMap.
    ///
    /// @param uid differs in a copy of the ConfigMap
    /// @param hadCluster whether the chart has seen a cluster, even if the values are lost
    record Entries(String uid, String version, boolean hadCluster, Map<String, String> values) {}

    /// 0 also if the StatefulSet was deleted.
    int replicas() throws IOException, InterruptedException;

    Entries read() throws IOException, InterruptedException;

    /// Replaces all values, and returns false if the ConfigMap has changed since it was read.
    boolean replace(Entries read, Map<String, String> values) throws IOException, InterruptedException;
}
