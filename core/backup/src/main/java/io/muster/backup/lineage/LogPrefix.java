package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;

/// The log of a timeline up to a Raft index.
public record LogPrefix(TimelineId timeline, long index) {
    static LogPrefix parse(String text) {
        int gap = text.indexOf(' ');
        return new LogPrefix(
                TimelineId.parse(text.substring(0, Math.max(0, gap)))
                        .orElseThrow(() -> new IllegalArgumentException("\"" + text + "\" names no timeline")),
                Long.parseLong(text.substring(gap + 1)));
    }

    @Override
    public String toString() {
        return timeline + " " + index;
    }
}
