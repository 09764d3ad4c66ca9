package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.util.Optional;
import java.util.function.Predicate;

/// What a history began with. A restore or a start saves it in the data directory, and the member copies it to its
/// timeline. So a directory that is never used drops nothing.
///
/// @param source empty unless it was restored from a timeline
/// @param contains the logs whose writes the first state has
/// @param drops the logs whose writes an operator chose to do without
public record BackupOrigin(Optional<Source> source, Extents contains, Extents drops) {
    public static final BackupOrigin NONE = new BackupOrigin(Optional.empty(), Extents.NONE, Extents.NONE);

    /// A state that was restored.
    ///
    /// @param lastWrite no client write of that state is after this
    /// @param point how the restore selected it in that timeline
    public record Source(LogPrefix lastWrite, String point) {}

    /// The content of `BackupFile.ORIGIN`.
    public String toText() {
        return addTo(new FactLines()).toText();
    }

    /// Reads the text of [#toText].
    ///
    /// @throws IllegalArgumentException if it is damaged
    public static BackupOrigin parse(String text) {
        return from(FactLines.parse(text));
    }

    public BackupOrigin withoutDrops() {
        return new BackupOrigin(source, contains, Extents.NONE);
    }

    static BackupOrigin from(FactLines facts) {
        return new BackupOrigin(
                facts.first("source")
                        .map(text -> new Source(
                                LogPrefix.parse(text), facts.first("point").orElse(""))),
                facts.extents("contains"),
                facts.extents("drops"));
    }

    FactLines addTo(FactLines facts) {
        source.ifPresent(from -> facts.add("source", from.lastWrite).add("point", from.point));
        return facts.addAll("contains", contains).addAll("drops", drops);
    }

    public BackupOrigin plus(BackupOrigin other) {
        return new BackupOrigin(source.or(other::source), contains.plus(other.contains), drops.plus(other.drops));
    }

    /// Without what it says of other timelines.
    public BackupOrigin only(Predicate<TimelineId> wanted) {
        return new BackupOrigin(
                source.filter(from -> wanted.test(from.lastWrite.timeline())),
                contains.only(wanted),
                drops.only(wanted));
    }
}
