package io.muster.common.os;

/// Why this machine's member has exited with status 75, after which systemd does not restart it.
public final class MemberRefusal {
    /// member-stopped.sh saves the unit's last status text here, until the member starts again.
    public static final String FILE = "/run/muster-member/removed";

    private static final String PREFIX = "refused: ";

    private MemberRefusal() {}

    /// The status text of a server that exits for this reason.
    public static String statusText(String reason) {
        return PREFIX + reason.replaceAll("\\p{Cc}", " ");
    }

    /// The cause, from the content of [#FILE].
    public static String describe(String saved) {
        return saved.startsWith(PREFIX)
                ? "this machine's member stays stopped: "
                        + saved.substring(PREFIX.length()).strip()
                : "this machine's member was removed from its cluster, or a running member has its name, peer URL or data, as on a cloned machine";
    }
}
