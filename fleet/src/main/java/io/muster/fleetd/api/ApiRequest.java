package io.muster.fleetd.api;

import java.util.List;
import java.util.Map;

/// A request as the API sees it.
///
/// @param path the decoded parts below the version, such as `units` and the name of one
/// @param contentTypes the values of that header
record ApiRequest(
        String method, List<String> path, Map<String, List<String>> query, List<String> contentTypes, String body) {
    /// The value of a parameter that filters; empty for none.
    String filter(String name) {
        return query.getOrDefault(name, List.of("")).getFirst();
    }
}
