package io.muster.keyspace.server.pod;

import java.util.Map;

/// One version of a Kubernetes Secret.
///
/// @param own whether a pod of this StatefulSet has created it
record KubernetesSecret(String version, boolean own, Map<String, String> values) {
    /// Empty if the key is missing.
    String value(String key) {
        return values.getOrDefault(key, "");
    }

    /// Omits the values.
    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
