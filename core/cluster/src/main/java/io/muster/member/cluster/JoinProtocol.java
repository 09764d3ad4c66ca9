package io.muster.member.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.util.List;

/// The messages of `--join`, as JSON on a member's client port. Status 409 means that a request conflicts with a
/// member, and 503 that it may succeed later.
public final class JoinProtocol {
    /// Takes a [Candidate], changes nothing, and returns a [JoinPlan].
    public static final String PLAN = "/muster/join/plan";

    /// Takes a [JoinOrder], and returns [Admitted] if its plan still holds.
    public static final String COMMIT = "/muster/join";

    /// Like [#PLAN] for an [Applicant], which gets only a place that is open.
    public static final String AUTO_PLAN = "/muster/join/auto/plan";

    /// Like [#COMMIT] for an [AutoOrder].
    public static final String AUTO_COMMIT = "/muster/join/auto";

    /// The status for an [Applicant] while no place is open.
    public static final int NO_PLACE = 412;

    /// Names the [#responder] of each request that the join rules have decided.
    public static final String RESPONDER_HEADER = "X-Muster-Responder";

    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    private JoinProtocol() {}

    /// A server without data.
    public record Candidate(String name, List<String> peerUrls) {
        public Candidate {
            if (name.isEmpty() || peerUrls.isEmpty()) {
                throw new IllegalArgumentException("a name and a peer URL are required");
            }
            peerUrls = peerUrls.stream().map(PeerUrl::check).sorted().toList();
        }

        public boolean sharesUrlWith(MemberInfo member) {
            return member.peerUrls().stream().anyMatch(peerUrls::contains);
        }

        public boolean matches(MemberInfo member) {
            return member.name().equals(name) || sharesUrlWith(member);
        }
    }

    /// A server with `--join auto`, which never raises the target size.
    ///
    /// @param replaceAfterMillis how long any member must have been unreachable to be replaced; 0 for never
    /// @param initialId the initial member with its name, if that has never started; otherwise 0
    /// @param initialSize the size of its token or list, which may exceed that of a restored cluster; or 0
    public record Applicant(Candidate candidate, long replaceAfterMillis, long initialId, int initialSize) {
        /// A server that replaces only a member with its name or peer URL.
        public Applicant(Candidate candidate) {
            this(candidate, 0, 0, 0);
        }
    }

    /// The request of an [Applicant] to carry out a plan.
    public record AutoOrder(Applicant applicant, JoinPlan plan) {}

    /// What a join would do.
    ///
    /// @param replaces the ID of the unreachable member with the same name or peer URL; 0 for none
    public record JoinPlan(long clusterId, long history, long replaces, List<MemberInfo> members) {
        public boolean hasHistoryOf(JoinPlan other) {
            return clusterId == other.clusterId && history == other.history;
        }

        /// Whether this plan does what an earlier plan has promised. A vacancy may have been filled since.
        public boolean hasEffectOf(JoinPlan other) {
            return hasHistoryOf(other)
                    && replaces == other.replaces
                    && (replaces != 0 || members.size() <= other.members.size());
        }
    }

    /// The request to carry out a plan.
    public record JoinOrder(Candidate candidate, JoinPlan plan) {}

    /// The new member's ID, and all members including it.
    public record Admitted(long id, List<MemberInfo> members) {}

    /// Tells a member from any other server at its address. A forced copy of it has another history.
    public static String responder(long clusterId, long history, long memberId) {
        return Long.toHexString(clusterId) + "/" + Long.toHexString(history) + "/" + Long.toHexString(memberId);
    }

    public static String write(Record message) {
        return JSON.valueToTree(message).toString();
    }

    /// Reads a message.
    ///
    /// @throws IOException when it is malformed
    public static <T extends Record> T read(byte[] body, Class<T> type) throws IOException {
        T message = JSON.readValue(body, type);
        if (message == null) {
            throw new IOException("the message is null");
        }
        return message;
    }
}
