package io.muster.member.peer;

import io.muster.member.cluster.PeerUrl;
import java.util.List;

/// The rules for the peer URLs of a move that follow from their text.
public final class MovingUrls {
    private static final String PLACEHOLDER_START = "https://moving-";
    private static final String PLACEHOLDER_END = ".invalid:2380";
    private static final int LENGTH_MAX = 300;

    private MovingUrls() {}

    /// The listing of a member that has given up its old URL, while another member still has its new one.
    public static List<String> placeholder(long member) {
        return List.of(PLACEHOLDER_START + Long.toHexString(member) + PLACEHOLDER_END);
    }

    static boolean isPlaceholder(String url) {
        return url.startsWith(PLACEHOLDER_START) && url.endsWith(PLACEHOLDER_END);
    }

    static boolean isPlain(String url) {
        return !url.startsWith("https://") && !url.startsWith("unixs://");
    }

    /// Whether two URLs differ at most in their use of TLS. One port does not serve both.
    static boolean isSamePort(String one, String other) {
        return withoutTls(one).equals(withoutTls(other));
    }

    /// Whether a text from outside may be dialled.
    static boolean isUsable(String url) {
        try {
            return url.length() <= LENGTH_MAX && !isPlaceholder(PeerUrl.check(url));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static String withoutTls(String url) {
        return url.replaceFirst("s://", "://");
    }
}
