package io.muster.keyspace.server.bootstrap;

import io.muster.member.cluster.InitialCluster;

/// The result of asking a discovery service for a cluster.
public sealed interface JoinResult {
    /// All founders are known, and this member is one of them.
    ///
    /// @param cluster exactly as many members as the token requires: the first ones to register
    record Joined(InitialCluster cluster) implements JoinResult {}

    /// This member cannot found the cluster, and a retry cannot succeed before the user follows `advice`.
    ///
    /// @param problem the problem, in etcd's words if it has any
    /// @param advice the remedy
    record Refused(Reason reason, String problem, String advice) implements JoinResult {
        /// Problem and advice as one line for the user.
        public String line() {
            return problem + "; " + advice;
        }

        /// The exit code of a process that ends for this reason.
        public int exitCode() {
            return 1;
        }
    }

    /// The reason of the rejection, for callers with an alternative.
    enum Reason {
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
        /// The [RegistrationCheck] has failed, so the token is unchanged.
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
