package io.muster.member.cluster;

/// The messages of `etcdctl confirm-new`, encoded like those of [JoinProtocol]. Status 409 means that the statement was
/// refused, and 503 that another member may take it.
public final class FirstStartProtocol {
    /// Takes a [Statement], and returns a [Confirmed]. It needs no quorum, and may be repeated.
    public static final String PATH = "/muster/confirm-new";

    /// What a false statement costs.
    public static final String RISK = "if the member has ever run with other data, as before the loss of its disk,"
            + " acknowledged writes can be lost";

    private FirstStartProtocol() {}

    /// The statement that this member has never run.
    public record Statement(long id) {}

    /// The response once the member has saved the statement.
    ///
    /// @param quorum whether a quorum has confirmed a read since then
    public record Confirmed(boolean quorum) {}
}
