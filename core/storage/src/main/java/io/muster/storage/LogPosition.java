package io.muster.storage;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The term and Raft index of an entry.
public record LogPosition(long term, long index) {
    /// The end of an empty log.
    public static final LogPosition NONE = new LogPosition(0, 0);

    private static final Pattern TEXT = Pattern.compile("term=(\\d{1,9}) index=(\\d{1,18})\n");

    /// Whether a log that ends here is at least as current as one that ends there, by the rule of Raft's
    /// elections.
    public boolean reaches(LogPosition other) {
        return term != other.term ? term > other.term : index >= other.index;
    }

    LogPosition max(LogPosition other) {
        return reaches(other) ? this : other;
    }

    String toText() {
        return "term=" + term + " index=" + index + "\n";
    }

    static Optional<LogPosition> parse(String text) {
        Matcher fields = TEXT.matcher(text);
        return fields.matches()
                ? Optional.of(new LogPosition(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2))))
                : Optional.empty();
    }
}
