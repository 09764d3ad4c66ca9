package io.muster.http.server;

import io.muster.common.admission.Shortage;

/// The reason why admission rejects a request.
public enum Rejection {
    /// The body exceeds its route's limit.
    TOO_LARGE(413),
    /// There is no room for the body next to those of other requests.
    NO_ROOM(503),
    /// The client disconnected or broke the protocol.
    BROKEN(400),
    DEEP_PATH(400),
    DEEP_JSON(400);

    private final int status;

    Rejection(int status) {
        this.status = status;
    }

    static Rejection of(Shortage shortage) {
        return shortage.temporary() ? NO_ROOM : TOO_LARGE;
    }

    public int status() {
        return status;
    }
}
