package io.muster.keyspace.server.proxy;

import io.muster.api.Dialect;
import io.muster.http.server.RequestTarget;
import java.util.Arrays;

/// The recognition of requests that wait for a single event.
final class LongPoll {
    private LongPoll() {}

    /// Streams do not count, because only their reader knows which event comes next.
    static boolean is(String method, RequestTarget target) {
        String query = target.query();
        return method.equals("GET") && query != null && isOn("wait", query) && !isOn("stream", query);
    }

    /// Whether a request waits for one event or for a stream of them.
    static boolean waits(RequestTarget target) {
        String query = target.query();
        return query != null && isOn("wait", query);
    }

    private static boolean isOn(String name, String query) {
        return Arrays.stream(query.split("&", -1))
                .filter(field -> field.startsWith(name + "="))
                .anyMatch(field -> Dialect.V2_3
                        .readSwitch(field.substring(name.length() + 1))
                        .orElse(false));
    }
}
