package io.muster.offline.etcd;

import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/// The end of the original's log when it was taken over. If the original has written more since, our files lack
/// that, and clients would go back in time.
final class LogMark {
    // Enough for the length and the checksum of a record.
    private static final int LENGTH = 32;

    private LogMark() {}

    /// The text to save: the name of the last file, the offset of its end, and the bytes there.
    static String of(WalReader.End end) throws IOException {
        return "log=%s\nend=%d\nnext=%s\n".formatted(end.file().getFileName(), end.offset(), next(end));
    }

    /// @param last the newest log file of etcd 2 or 3
    /// @throws UnusableDataDir when the log has changed since the text was saved
    static void check(Path dataDir, String saved, Path last) throws IOException {
        WalReader.End end = checkBytes(dataDir, saved, last);
        // After etcd's `snapshot restore`, a shorter log has the same name, and also zeros at that offset.
        // A record may end with zeros too, but only then is it worth reading the file.
        String before = next(new WalReader.End(last, Math.max(0, end.offset() - LENGTH)));
        if (before.matches("0+") && !WalReader.hasRecordsUpTo(end)) {
            throw changed(dataDir);
        }
    }

    /// The part of [#check] that holds for any format. The log of etcd 0.4 has other records, and a crash may leave
    /// zeros before its mark.
    static WalReader.End checkBytes(Path dataDir, String saved, Path last) throws IOException {
        String[] lines = saved.split("\n", -1);
        if (lines.length > 1 && lines[1].matches("end=\\d{1,18}")) {
            WalReader.End end = new WalReader.End(last, Long.parseLong(lines[1].substring(4)));
            if (Files.size(last) >= end.offset() && saved.equals(of(end))) {
                return end;
            }
        }
        throw changed(dataDir);
    }

    private static UnusableDataDir changed(Path dataDir) {
        return new UnusableDataDir("the other etcd has written to " + dataDir
                + " since it was taken over, and the data"
                + " of this server in " + dataDir.resolve("muster") + " lacks that; move that folder away to take"
                + " over the present state, without what was written here");
    }

    private static String next(WalReader.End end) throws IOException {
        try (InputStream in = Files.newInputStream(end.file())) {
            in.skip(end.offset());
            return HexFormat.of().formatHex(in.readNBytes(LENGTH));
        }
    }
}
