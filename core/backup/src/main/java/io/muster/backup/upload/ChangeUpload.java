package io.muster.backup.upload;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.ClientWrite;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPart;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.upload.OwnLog.Position;
import io.muster.consensus.Operation;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Uploads the member's log into a timeline.
record ChangeUpload(Timeline timeline, OwnLog log) {
    /// Uploads one object with the entries after a head that the log contains.
    ///
    /// @return that head, moved to the end of the object; it is not uploaded
    Head next(Head from, Position own) throws IOException {
        long first = from.index() + 1;
        List<Operation> entries = log.readPart(first, own.point().index());
        LogPoint end = LogPoint.of(from.index() + entries.size(), entries.getLast());
        boolean complete = end.index() == own.point().index();
        LogPart part = new LogPart(entries, complete ? Optional.of(own.check()) : Optional.empty());
        Instant time = part.time().orElse(from.time());
        Optional<ClientWrite> write = ClientWrite.lastOf(first, entries);
        boolean encrypted = timeline.key().isPresent();
        timeline.put(
                from.isAppendOnly()
                        ? new Changes(
                                end.index(),
                                time,
                                first,
                                encrypted,
                                0,
                                from.fingerprint(),
                                end.fingerprint(),
                                write.map(ClientWrite::index).orElse(0L))
                        : new Changes(end.index(), time, first, encrypted, 0),
                part);
        return from.movedTo(
                end, time, complete ? own.check().revision() : from.revision(), write.orElse(from.lastWrite()));
    }
}
