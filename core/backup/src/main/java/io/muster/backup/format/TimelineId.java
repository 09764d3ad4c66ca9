package io.muster.backup.format;

import io.muster.backup.store.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names a timeline: the snapshots and changes of one unbroken log. Its `toString` is the name for users.
///
/// @param number counts the timelines of one history from 1
/// @param branch names one of several [Branch]es in a folder; otherwise empty
public record TimelineId(long cluster, long history, int number, String branch) {
    private static final Pattern NAME =
            Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-([1-9][0-9]{0,8})(?:\\.([0-9a-f]{8}))?");

    public TimelineId(long cluster, long history, int number) {
        this(cluster, history, number, "");
    }

    /// The timelines that have a folder, by ascending number.
    public static List<TimelineId> in(ObjectStore store) throws IOException {
        return store.folders().stream()
                .flatMap(name -> parse(name).stream())
                .filter(id -> id.branch.isEmpty())
                .sorted(Comparator.comparingInt(TimelineId::number))
                .toList();
    }

    /// Empty for a text that is not the name of a timeline.
    public static Optional<TimelineId> parse(String text) {
        return Optional.of(NAME.matcher(text))
                .filter(Matcher::matches)
                .map(name -> new TimelineId(
                        Long.parseUnsignedLong(name.group(1), 16),
                        Long.parseUnsignedLong(name.group(2), 16),
                        Integer.parseInt(name.group(3)),
                        Objects.requireNonNullElse(name.group(4), "")));
    }

    public boolean sharesHistoryWith(TimelineId other) {
        return cluster == other.cluster && history == other.history;
    }

    public TimelineId next() {
        return new TimelineId(cluster, history, number + 1);
    }

    public TimelineId withBranch(String name) {
        return new TimelineId(cluster, history, number, name);
    }

    public String folder() {
        return String.format(Locale.ROOT, "%016x-%016x-%d", cluster, history, number);
    }

    @Override
    public String toString() {
        return branch.isEmpty() ? folder() : folder() + "." + branch;
    }
}
