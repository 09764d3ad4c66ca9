package io.muster.keyspace.membership;

import java.util.List;

/// A member as the cluster knows it.
///
/// @param id unsigned 64-bit, shown in lower-case hex without leading zeros
/// @param name empty until the member has published itself
/// @param peerUrls the addresses for other members
/// @param clientUrls the addresses for clients; empty until the member has published itself
/// @param learner whether it gets the log without a vote, until it is promoted
public record MemberInfo(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    public MemberInfo {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /// A member that is not a learner.
    public MemberInfo(long id, String name, List<String> peerUrls, List<String> clientUrls) {
        this(id, name, peerUrls, clientUrls, false);
    }

    public MemberInfo withLearner(boolean isLearner) {
        return new MemberInfo(id, name, peerUrls, clientUrls, isLearner);
    }

    /// The id in the protocol's form.
    public String hexId() {
        return Long.toHexString(id);
    }
}
