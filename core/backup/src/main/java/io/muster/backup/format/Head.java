package io.muster.backup.format;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The end of a timeline. One is written after each upload, so it shows a missing last object and an idle cluster.
///
/// @param writer the ID of the member that wrote it
/// @param index the last uploaded entry
/// @param fingerprint that of the entry; 0 if it is unknown
/// @param time every write that was acknowledged before it is uploaded
/// @param revision a v3 revision that is uploaded; the newest, except during a catch-up
/// @param restorable whether a snapshot and the changes after it were found to be complete
/// @param restored whether the cluster began with a restore or a forced start
/// @param keyId empty without encryption
/// @param lastWrite the last client write up to the entry, also from before the timeline
/// @param sequence orders the heads of one index; 0 in format 1
public record Head(
        long writer,
        long index,
        long fingerprint,
        Instant time,
        long revision,
        boolean restorable,
        boolean restored,
        String keyId,
        ClientWrite lastWrite,
        long sequence) {
    /// Times are stored in whole milliseconds.
    public Head {
        time = time.truncatedTo(ChronoUnit.MILLIS);
    }

    /// A head of 0.3.0, which does not record the last client write.
    public Head(
            long writer,
            long index,
            long fingerprint,
            Instant time,
            long revision,
            boolean restorable,
            boolean restored,
            String keyId) {
        this(
                writer,
                index,
                fingerprint,
                time,
                revision,
                restorable,
                restored,
                keyId,
                ClientWrite.noLaterThan(index, time),
                0);
    }

    public LogPoint point() {
        return new LogPoint(index, fingerprint);
    }

    /// Whether it has format 2.
    public boolean isAppendOnly() {
        return sequence != 0;
    }

    public Head movedTo(LogPoint end, Instant newTime, long newRevision, ClientWrite write) {
        return new Head(
                writer,
                end.index(),
                end.fingerprint(),
                newTime,
                newRevision,
                restorable,
                restored,
                keyId,
                write,
                sequence);
    }

    static Head read(DataInputStream in) throws IOException {
        Head base = new Head(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                Instant.ofEpochMilli(in.readLong()),
                in.readLong(),
                in.readBoolean(),
                in.readBoolean(),
                in.readUTF());
        if (in.available() == 0) {
            return base;
        }
        return new Head(
                base.writer,
                base.index,
                base.fingerprint,
                base.time,
                base.revision,
                base.restorable,
                base.restored,
                base.keyId,
                new ClientWrite(in.readLong(), in.readLong(), Instant.ofEpochMilli(in.readLong())),
                in.readLong());
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(writer);
        out.writeLong(index);
        out.writeLong(fingerprint);
        out.writeLong(time.toEpochMilli());
        out.writeLong(revision);
        out.writeBoolean(restorable);
        out.writeBoolean(restored);
        out.writeUTF(keyId);
        // 0.3.0 ignores the rest.
        out.writeLong(lastWrite.index());
        out.writeLong(lastWrite.fingerprint());
        out.writeLong(lastWrite.time().toEpochMilli());
        out.writeLong(sequence);
    }
}
