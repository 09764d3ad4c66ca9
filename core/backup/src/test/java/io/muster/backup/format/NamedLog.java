package io.muster.backup.format;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// A timeline whose objects have only their names, which is all that listings use. Each entry has its own object, and
/// its index as its fingerprint.
public final class NamedLog {
    /// A busy cluster uploads changes every 5 s.
    public static final int PER_DAY = 17_280;

    public final Timeline timeline;
    private long index = 1;
    private Instant time = Instant.EPOCH;

    public NamedLog(ObjectStore store, long history) {
        this.timeline = new Timeline(store, new TimelineId(0xC1, history, 1), Optional.empty());
    }

    public Changes write(Instant at) throws IOException {
        index++;
        return put(new Changes(index, at, index, false, 1, index - 1, index, index));
    }

    public Full snapshot(Instant at) throws IOException {
        return put(new Full(index, at, 0, false, 1, index));
    }

    /// Writes a busy week, with a snapshot each day, and the head.
    public void fillWeek(Instant start) throws IOException {
        for (int i = 0; i < 7 * PER_DAY; i++) {
            if (i % PER_DAY == 0) {
                var _ = snapshot(start.plusSeconds(5L * i));
            }
            var _ = write(start.plusSeconds(5L * i));
        }
        end();
    }

    /// Writes the head for the last object.
    public void end() throws IOException {
        timeline.put(new Head(1, index, index, time, 0, true, false, "", new ClientWrite(index, index, time), index));
    }

    private <T extends BackupObject> T put(T object) throws IOException {
        time = object.time();
        timeline.store().put(timeline.name(object), out -> out.write(0));
        return object;
    }
}
