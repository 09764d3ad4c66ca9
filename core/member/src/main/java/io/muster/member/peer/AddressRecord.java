package io.muster.member.peer;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// What a data directory remembers of its member's peer URLs, as a part of its [Residence].
///
/// If the configured URLs differ from the listed ones, this tells which side has changed. New flags mean that
/// the member has moved. A new listing is an operator's `member update`, or the move of a copy, and stays.
///
/// @param configured the URLs that the flags last named, sorted
/// @param used the URLs that this directory has had, newest first
/// @param settledIndex a Raft index at which the log listed `configured`; 0 if it always has
record AddressRecord(Phase phase, List<String> configured, List<String> used, long settledIndex) {
    static final AddressRecord NONE = new AddressRecord(Phase.SETTLED, List.of(), List.of(), 0);

    private static final int USED_MAX = 32;

    enum Phase {
        SETTLED,
        /// The flags have changed, and the log may not have them yet.
        CHANGED,
        /// The flags differed from the listing when the record was begun, so either may have changed.
        DIFFERENT,
        /// The member has run elsewhere since this directory was copied, so its data is outdated.
        COPY
    }

    /// The record of a directory that has none, as after an upgrade.
    static AddressRecord first(List<String> configured, List<String> listed) {
        List<String> urls = sorted(configured);
        Phase phase = urls.isEmpty() || urls.equals(sorted(listed)) ? Phase.SETTLED : Phase.DIFFERENT;
        return new AddressRecord(phase, urls, newest(urls, listed, List.of()), 0);
    }

    /// The record after a start with these flags.
    AddressRecord startedWith(List<String> flags, List<String> listed) {
        List<String> urls = sorted(flags);
        return urls.isEmpty() || urls.equals(configured)
                ? this
                : new AddressRecord(phase == Phase.COPY ? phase : Phase.CHANGED, urls, newest(urls, listed, used), 0);
    }

    AddressRecord settledAt(long index) {
        return new AddressRecord(Phase.SETTLED, configured, used, index);
    }

    AddressRecord asChanged() {
        return new AddressRecord(Phase.CHANGED, configured, used, 0);
    }

    /// The record of a directory that is to take its member's place at these URLs.
    AddressRecord movingFrom(List<String> listed) {
        return new AddressRecord(Phase.CHANGED, configured, newest(configured, listed, used), 0);
    }

    AddressRecord asCopy() {
        return new AddressRecord(Phase.COPY, configured, used, 0);
    }

    /// Whether a member that has applied this much lacks the entry that lists its configured URLs.
    boolean isMoving(long appliedIndex) {
        return phase != Phase.SETTLED || appliedIndex < settledIndex;
    }

    /// One line, without its end.
    String toText() {
        return String.join(
                " ",
                phase.name().toLowerCase(Locale.ROOT),
                String.join(",", configured),
                String.join(",", used),
                Long.toString(settledIndex));
    }

    /// Empty when the line is malformed.
    static Optional<AddressRecord> parse(String line) {
        String[] fields = line.split(" ", -1);
        try {
            return fields.length == 4
                    ? Optional.of(new AddressRecord(
                            Phase.valueOf(fields[0].toUpperCase(Locale.ROOT)),
                            split(fields[1]),
                            split(fields[2]),
                            Long.parseLong(fields[3])))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static List<String> split(String urls) {
        return urls.isEmpty() ? List.of() : List.of(urls.split(",", -1));
    }

    private static List<String> sorted(List<String> urls) {
        return urls.stream().distinct().sorted().toList();
    }

    private static List<String> newest(List<String> configured, List<String> listed, List<String> earlier) {
        return Stream.of(configured, listed, earlier)
                .flatMap(List::stream)
                .filter(url -> !MovingUrls.isPlaceholder(url))
                .distinct()
                .limit(USED_MAX)
                .toList();
    }
}
