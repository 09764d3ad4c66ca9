package io.muster.keyspace.server.bootstrap;

import io.muster.common.etcd.SecretFlags;
import java.util.List;
import java.util.Optional;

/// Decides whether a server may take a free place at a discovery token.
public interface RegistrationCheck {
    RegistrationCheck NONE = _ -> Optional.empty();

    /// Empty if it may register at a token of this size.
    Optional<JoinResult.Refused> refusal(int size);

    /// The check of a server with a cluster secret.
    static RegistrationCheck withSecret(int clusterSize, List<String> peerUrls) {
        return size -> size != clusterSize
                ? Optional.of(new JoinResult.Refused(
                        JoinResult.Reason.UNSUITABLE,
                        "discovery: the token's size is " + size + ", but --cluster-size is " + clusterSize,
                        "set cluster-size to the number of initial members, and use a token of that size"))
                : SecretFlags.plainUrl(String.join(",", peerUrls))
                        .map(
                                url -> new JoinResult.Refused(
                                        JoinResult.Reason.UNSUITABLE,
                                        "discovery: " + url + " cannot prove that it has the cluster secret",
                                        "use https in --initial-advertise-peer-urls; --cluster-secret-transition is for existing clusters"));
    }
}
