package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The objects of one log in a timeline's folder, oldest first. A folder has several if clusters from copies of the
/// same disks have written to it at once. Each of those also has the objects from before the fork.
///
/// @param id has a [TimelineId#branch] if there are several
/// @param head empty if it is missing or damaged
/// @param sharedIndex up to this entry, all branches of the folder are equal
public record Branch(
        TimelineId id, Optional<Head> head, List<Full> snapshots, List<Changes> changes, long sharedIndex) {
    /// The last entry. It is beyond the head if a writer stopped between the two uploads.
    public LogPoint end() {
        return Stream.concat(head.map(Head::point).stream(), objects().map(BackupObject::point))
                .max(Comparator.comparingLong(LogPoint::index).thenComparing(LogPoint::isKnown))
                .orElse(new LogPoint(0, 0));
    }

    /// The last client write up to the [#end].
    public ClientWrite lastWrite() {
        ClientWrite last = head.map(Head::lastWrite).orElse(ClientWrite.noLaterThan(0, Instant.EPOCH));
        long examined = head.map(Head::index).orElse(0L);
        for (Changes next : changes) {
            if (next.index() > examined) {
                long bound = Math.max(next.lastWrite(), next.first() > examined + 1 ? next.first() - 1 : 0);
                if (bound > examined) {
                    last = new ClientWrite(bound, bound == next.index() ? next.fingerprint() : 0, next.time());
                }
                examined = next.index();
            }
        }
        return snapshots.isEmpty() || snapshots.getLast().index() <= examined
                ? last
                : ClientWrite.noLaterThan(
                        snapshots.getLast().index(), snapshots.getLast().time());
    }

    private Stream<BackupObject> objects() {
        return Stream.concat(snapshots.stream(), changes.stream());
    }
}
