package io.muster.bench.watch;

import java.util.Locale;

/// The kind of a client's watch. All watch the same key, so one write wakes them all.
public enum WatchKind {
    /// One event for each request, repeated on the same connection.
    POLL("/v2/keys/crowd?wait=true", "HTTP/1.1 200", "\r\n\r\n", "0\r\n\r\n"),
    /// All events in one response.
    STREAM("/v2/keys/crowd?wait=true&stream=true", "HTTP/1.1 200", "\r\n\r\n", "}\n\r\n"),
    /// The same by gRPC. A fresh server ends its first answer with these fields, and an event with a member's URL.
    GRPC("/_etcd/registry/crowd/members", "", "\40\1\30\1", ":2380");

    private final String path;
    private final String status;
    private final long headEnd;
    private final long headEndMask;
    private final long end;
    private final long mask;

    WatchKind(String path, String status, String headEnd, String end) {
        this.path = path;
        this.status = status;
        this.headEnd = ResponseTail.of(headEnd);
        this.headEndMask = ResponseTail.mask(headEnd.length());
        this.end = ResponseTail.of(end);
        this.mask = ResponseTail.mask(end.length());
    }

    String path() {
        return path;
    }

    /// The first bytes of a response that accepts the watch.
    String status() {
        return status;
    }

    /// Whether a response with this end has begun, and nothing more.
    boolean isHead(long tail) {
        return (tail & headEndMask) == headEnd;
    }

    /// Whether a body with this end contains a complete event.
    boolean isEvent(long tail) {
        return (tail & mask) == end;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
