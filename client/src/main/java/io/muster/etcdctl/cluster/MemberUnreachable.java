package io.muster.etcdctl.cluster;

import java.io.IOException;

/// No connection to a member was possible, so it has not received the request.
public final class MemberUnreachable extends IOException {
    MemberUnreachable(String message) {
        super(message);
    }
}
