package io.muster.backup.format;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;

/// The end of a timeline. It is replaced after each upload, so it shows a missing last object and an idle cluster.
///
/// @param writer the ID of the member that wrote it
/// @param index the last uploaded entry
/// @param fingerprint that of the entry; 0 if it is unknown
/// @param time every write that was acknowledged before it is uploaded
/// @param revision a v3 revision that is uploaded; the newest, except during a catch-up
/// @param restorable whether a snapshot and the changes after it were found to be complete
/// @param restored whether the cluster began with a restore or a forced start
/// @param keyId empty without encryption
public record Head(
        long writer,
        long index,
        long fingerprint,
        Instant time,
        long revision,
        boolean restorable,
        boolean restored,
        String keyId) {
    static Head read(DataInputStream in) throws IOException {
        return new Head(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                Instant.ofEpochMilli(in.readLong()),
                in.readLong(),
                in.readBoolean(),
                in.readBoolean(),
                in.readUTF());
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
    }
}
