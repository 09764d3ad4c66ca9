package io.muster.member.cluster;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.SecretRing;
import java.util.List;
import java.util.Optional;

/// The messages of `etcdctl secret rotate`, as JSON on a member's client port, for holders of the cluster secret. None
/// of them passes through Raft.
public final class RotationProtocol {
    /// Takes a [RotationQuery], and returns the [LeaveProtocol.Roster] as a quorum confirms it.
    public static final String MEMBERS = "/muster/secret/members";
    /// Takes a [RotationQuery], and returns a [RotationReport].
    public static final String REPORT = "/muster/secret/report";
    /// Takes a [RotationStep], and returns the member's [Rotation].
    public static final String PUSH = "/muster/secret/push";
    /// Takes a [Rotation] that is under way, and returns it as a [RotationStep] with the new secret.
    public static final String PULL = "/muster/secret/pull";
    /// Takes a [ProxyReport], and returns the member's [Rotation].
    public static final String POLL = "/muster/secret/poll";

    /// The query parameter of [#PUSH] and [#PULL] with the ID, in hex, of the member that is meant. 0.3.0 ignores it.
    public static final String MEMBER = "member";
    /// How the refusal of a request for another member begins. Its status is 421, or 409 from 0.3.0.
    public static final String MISDIRECTED = "this URL leads to member ";

    private RotationProtocol() {}

    /// A request that changes nothing.
    ///
    /// @param memberId the member that the caller expects at this URL; 0 for any
    public record RotationQuery(long memberId) {}

    /// What a member knows about its file and the proxies.
    ///
    /// @param obstacle why the member cannot write its secret file; empty if it can
    /// @param uptimeMillis for how long it has been noting proxies
    /// @param leftBehind the peer URLs that forced starts have left behind, unless a member uses them again
    public record RotationReport(
            Rotation state, String obstacle, long uptimeMillis, List<SeenProxy> proxies, List<String> leftBehind) {}

    /// What a proxy says about its file.
    ///
    /// @param instance differs for each start, because proxies may share their name and address
    /// @param obstacle why the proxy cannot write its secret file; empty if it can
    public record ProxyReport(long instance, String name, Rotation state, String obstacle) {}

    /// The latest poll of a proxy.
    public record SeenProxy(ProxyReport report, String address, long ageMillis) {}

    /// The state that a file is to have.
    ///
    /// @param secret the text of the new secret; empty if the receiver has it
    public record RotationStep(Rotation target, String secret) {
        public RotationStep {
            if (!secret.isEmpty()
                    && new SecretRing(List.of(ClusterSecret.parse(secret)))
                            .find(target.to())
                            .isEmpty()) {
                throw new IllegalArgumentException("the secret is not " + target.to());
            }
        }

        public Optional<ClusterSecret> added() {
            return secret.isEmpty() ? Optional.empty() : Optional.of(ClusterSecret.parse(secret));
        }

        @Override
        public String toString() {
            return target.toString();
        }
    }
}
