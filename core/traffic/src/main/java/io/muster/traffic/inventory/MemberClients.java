package io.muster.traffic.inventory;

import java.util.List;

/// The report of one member.
public record MemberClients(Coverage coverage, List<SeenClient> clients) {
    /// Whether a member has reported.
    public enum Reply {
        REPORTED,
        NO_RESPONSE,
        /// Releases up to 0.3.0 keep no inventory.
        EARLIER_RELEASE
    }

    /// How much a member knows about its clients.
    ///
    /// @param restartedMillis the time since a restart that has cost it clients worth listing; -1 for none
    /// @param incomplete whether it lacks clients because it had no room
    /// @param lacksCertificates whether some of those have a certificate that the operator has to replace
    public record Coverage(
            String member, Reply reply, long restartedMillis, boolean incomplete, boolean lacksCertificates) {}

    public static MemberClients missing(String member, Reply reply) {
        return new MemberClients(new Coverage(member, reply, -1, true, true), List.of());
    }
}
