package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;

/// A request, and the user whose token goes with it.
///
/// @param user [#ANONYMOUS] for no token. A user that has never logged in sends an invalid one.
record UserRequest(String user, Message message) {
    static final String ANONYMOUS = "";
    static final String ROOT = "root";
    static final String STRANGER = "stranger";
}
