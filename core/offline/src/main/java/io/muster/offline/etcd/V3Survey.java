package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;

/// What can be said about the v3 data in etcd's directory without importing it. etcd may be running.
///
/// @param bytes the size of the bbolt file and of the later requests in the log; 0 without v3 data
/// @param authEnabled also true if the log has a request to enable it, which may have failed or been undone
/// @param version the cluster version in the bbolt file, as 304 for etcd 3.4; 0 when it has none
/// @param index the last entry in the bbolt file
/// @param problem why the data cannot be read, in which case all else is unknown; otherwise empty
record V3Survey(long bytes, boolean authEnabled, int version, long index, String problem) {
    /// For a log that may have v3 requests anywhere.
    static final long UNKNOWN = Long.MAX_VALUE;

    static final V3Survey NONE = new V3Survey(0, false, 0, 0, "");

    /// @param lastRequest the last v3 request after the snapshot; the log is only read if the file lacks it
    static V3Survey of(EtcdDirectory directory, long lastRequest) {
        try {
            DbHead db = DbHead.read(directory);
            var requests = new Requests();
            boolean isBehind = db.index() < directory.snapshotIndex() && Files.exists(db.file());
            if (lastRequest > db.index() || isBehind) {
                requests.read(directory, db);
            }
            return new V3Survey(
                    requests.bytes + (db.hasData() ? Files.size(db.file()) : 0),
                    db.authEnabled() || requests.enablesAuth,
                    db.version(),
                    db.index(),
                    "");
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    static V3Survey unreadable(IOException cause) {
        return new V3Survey(0, false, 0, 0, Reason.of(cause));
    }

    /// Whether it is known that there is no v3 data.
    boolean isEmpty() {
        return bytes == 0 && problem.isEmpty();
    }

    /// One line, such as `88 KiB of v3 data`; empty if there is none.
    String text() {
        if (!problem.isEmpty()) {
            return "v3 data that cannot be read (" + problem.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?") + ")";
        }
        String size = bytes < 10 << 20 ? Math.ceilDiv(bytes, 1 << 10) + " KiB" : (bytes >> 20) + " MiB";
        return bytes == 0 ? "" : size + " of v3 data" + (authEnabled ? ", with v3 authentication enabled" : "");
    }

    /// Visits the entries after those in the bbolt file, including uncommitted ones.
    static void forEachAfter(EtcdDirectory directory, long index, EtcdLog.Taker taker) throws IOException {
        if (directory.logs().isEmpty()) {
            return;
        }
        EtcdLog log = new EtcdLog(index, 0, taker);
        new WalReader(log).readOn(directory.logsFrom(index), directory.isInUse());
        log.commitThrough(Long.MAX_VALUE);
    }

    private static final class Requests {
        private long bytes;
        private boolean enablesAuth;

        void read(EtcdDirectory directory, DbHead db) throws IOException {
            try {
                forEachAfter(directory, db.index(), this::take);
            } catch (Damage gap) {
                if (db.index() >= directory.snapshotIndex()) {
                    throw gap;
                }
                // A v2 backup and a directory of etcd 2 have no v3 data up to their snapshot.
                forEachAfter(directory, directory.snapshotIndex(), this::take);
                if (db.hasData() || bytes > 0) {
                    throw new Damage(db.file(), "it is missing, or older than the log");
                }
            }
        }

        private void take(EtcdEntry entry) throws IOException {
            LoggedV3Write.of(entry).ifPresent(request -> {
                bytes += entry.data().size();
                enablesAuth |= request.kind() == LoggedV3Write.Kind.AUTH_ENABLE;
            });
        }
    }
}
