package io.muster.backup.format;

import io.muster.consensus.Operation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The content of a [BackupObject.Changes]: consecutive committed entries.
///
/// @param check the state after the last one, if the member was at that entry
public record LogPart(List<Operation> entries, Optional<StateCheck> check) {
    static LogPart read(DataInputStream in) throws IOException {
        List<Operation> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(Operation.decode(in.readNBytes(in.readInt())));
        }
        return new LogPart(
                entries,
                in.readBoolean()
                        ? Optional.of(new StateCheck(in.readLong(), in.readLong(), in.readLong()))
                        : Optional.empty());
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(entries.size());
        for (Operation entry : entries) {
            out.writeInt(entry.encoded().length);
            out.write(entry.encoded());
        }
        out.writeBoolean(check.isPresent());
        if (check.isPresent()) {
            out.writeLong(check.get().v2Index());
            out.writeLong(check.get().revision());
            out.writeLong(check.get().v3Digest());
        }
    }

    boolean hasEntriesOf(LogPart other) {
        return entries.size() == other.entries.size()
                && IntStream.range(0, entries.size())
                        .allMatch(i -> Arrays.equals(
                                entries.get(i).encoded(), other.entries.get(i).encoded()));
    }

    /// The number of entries before the final ones that are later than a time.
    public int countAt(Instant time) {
        int count = entries.size();
        while (count > 0
                && !(entries.get(count - 1) instanceof Operation.Batch batch
                        && !batch.time().isAfter(time))) {
            count--;
        }
        return count;
    }

    /// The time of the last entry that has one.
    public Optional<Instant> time() {
        for (Operation entry : entries.reversed()) {
            if (entry instanceof Operation.Batch batch) {
                return Optional.of(BackupObject.roundUp(batch.time()));
            }
        }
        return Optional.empty();
    }
}
