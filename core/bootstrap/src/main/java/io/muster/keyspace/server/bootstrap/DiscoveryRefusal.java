package io.muster.keyspace.server.bootstrap;

/// Why a token gives this server no cluster. A retry cannot succeed before the user follows `advice`.
///
/// @param problem the problem, in etcd's words if it has any
public record DiscoveryRefusal(Reason reason, String problem, String advice) {

    /// Problem and advice as one line for the user.
    public String line() {
        return problem + "; " + advice;
    }

    /// The reason of the rejection, for callers with an alternative.
    public enum Reason {
        /// All places are taken. A node may still serve as a proxy.
        CLUSTER_FULL,
        /// A member with these peer URLs has registered before, but its data is not here.
        DUPLICATE_ID,
        /// Two founders have the same name. All founders are rejected.
        DUPLICATE_NAME,
        /// The service does not know the token.
        UNKNOWN_TOKEN,
        /// The token's size is not a positive number.
        BAD_SIZE,
        /// The token does not suit a server with a cluster secret, which has left it unchanged.
        UNSUITABLE,
        /// A founder's registration does not have the form `name=peer-url`.
        BAD_REGISTRATION,
        /// The URL does not lead to a discovery service.
        BAD_ENDPOINT,
        /// The service received the request and did not respond in time.
        NO_ANSWER,
        /// This member's registration was removed while it waited for the others.
        WITHDRAWN,
        /// The service rejected a request for another reason.
        REJECTED
    }
}
