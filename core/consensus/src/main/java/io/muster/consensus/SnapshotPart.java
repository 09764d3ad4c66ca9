package io.muster.consensus;

import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The content of one part of a snapshot, on its way between two members.
final class SnapshotPart {
    private final byte[] bytes;
    private final @Nullable Manifest manifest;
    private final int checksum;

    /// Identifies a snapshot's content, so that a transfer can be resumed and verified.
    ///
    /// @param length that of the snapshot, without the checkpoint
    /// @param checksum the CRC32C of the snapshot
    /// @param partBytes the size of every part but the last of the checkpoint and of the snapshot
    /// @param checkpoint has the first parts; null when the snapshot is whole
    record Manifest(
            long length,
            int checksum,
            int partBytes,
            @Nullable CheckpointInfo checkpoint) {
        int parts() {
            return Math.toIntExact(checkpointParts() + Math.ceilDiv(length, partBytes));
        }

        int checkpointParts() {
            return Math.toIntExact(Math.ceilDiv(checkpointBytes(), partBytes));
        }

        long checkpointBytes() {
            return checkpoint == null ? 0 : checkpoint.length();
        }

        /// The offset within the checkpoint or the snapshot.
        long offset(int part) {
            return (long) (part < checkpointParts() ? part : part - checkpointParts()) * partBytes;
        }

        int size(int part) {
            return (int) Math.min(partBytes, (part < checkpointParts() ? checkpointBytes() : length) - offset(part));
        }

        /// The size of this part and all later ones.
        long bytesFrom(int part) {
            return (part < checkpointParts() ? checkpointBytes() : 0) + length - offset(part);
        }
    }

    /// @param manifest null for a part from a version 1 build, which sends no checksums either
    /// @param checksum the CRC32C that the sender has computed of `bytes`
    SnapshotPart(byte[] bytes, @Nullable Manifest manifest, int checksum) {
        this.bytes = bytes;
        this.manifest = manifest;
        this.checksum = checksum;
    }

    static SnapshotPart of(byte[] bytes, @Nullable Manifest manifest) {
        return new SnapshotPart(bytes, manifest, checksumOf(bytes));
    }

    /// Do not modify the result.
    byte[] bytes() {
        return bytes;
    }

    @Nullable
    Manifest manifest() {
        return manifest;
    }

    int checksum() {
        return checksum;
    }

    /// Whether this is what the sender has read as the part with this number.
    boolean isIntact(int number) {
        return manifest == null || (bytes.length == manifest.size(number) && checksum == checksumOf(bytes));
    }

    private static int checksumOf(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
