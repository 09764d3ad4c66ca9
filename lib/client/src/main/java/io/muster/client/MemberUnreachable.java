package io.muster.client;

import java.io.IOException;

/// A member certainly has not applied a request, usually because no connection was possible.
public final class MemberUnreachable extends IOException {
    public MemberUnreachable(String message) {
        super(message);
    }

    public MemberUnreachable(String message, Throwable cause) {
        super(message, cause);
    }
}
