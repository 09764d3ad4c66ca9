package io.muster.discovery.registry;

import io.muster.keyspace.membership.MemberInfo;
import java.util.Map;

/// Estimates of the memory that tokens take up, in bytes. They are rough, and rather too high.
final class MemoryEstimate {
    /// A token without members: its record, its size and their nodes in the tree.
    private static final int TOKEN = 1 << 10;

    /// A registration or a report without its texts.
    private static final int ENTRY = 256;

    /// A URL without its text.
    private static final int URL = 48;

    /// The reserve for each missing founder. It lets a bootstrap finish that is under way.
    private static final int FOUNDER = 512;

    /// More than the largest cluster has. A permissive server accepts any size, but reserves memory for no more
    /// founders.
    private static final int FOUNDERS_MAX = 100;

    private MemoryEstimate() {}

    /// @param members the size of the token
    /// @param values the registered values, by id
    static long ofToken(long members, Map<String, String> values) {
        long bytes = TOKEN + Math.clamp(members - values.size(), 0, FOUNDERS_MAX) * (long) FOUNDER;
        for (Map.Entry<String, String> value : values.entrySet()) {
            // The record holds the id, too.
            bytes += ENTRY + 2 * ofText(value.getKey()) + ofText(value.getValue());
        }
        return bytes;
    }

    /// @param text the report as stored
    static long ofReport(String text) {
        return ENTRY + ofText(text);
    }

    /// @param text the members that the cluster has published; empty for none
    static long ofPublication(String text) {
        return text.isEmpty() ? 0 : ENTRY + ofText(text);
    }

    /// A published member in a view.
    static long ofView(MemberInfo member) {
        return ENTRY
                + ofText(member.name())
                + member.peerUrls().stream().mapToLong(url -> URL + ofText(url)).sum();
    }

    /// A member in a view, where its value is also split into a name and URLs.
    static long ofView(TokenView.Member member) {
        return ENTRY
                + ofText(member.id())
                + 2 * ofText(member.value())
                + (long) URL * member.peerUrls().size()
                + member.report().map(report -> ofText(report.text())).orElse(0L);
    }

    private static long ofText(String text) {
        // Java stores a text in single bytes when it can.
        boolean narrow = text.chars().allMatch(c -> c <= 0xff);
        return (narrow ? 1L : 2L) * text.length();
    }
}
