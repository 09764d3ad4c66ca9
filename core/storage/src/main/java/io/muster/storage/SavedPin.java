package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file [BackupFile#PIN], which tells a start how far back to read the log. An index that is too low only makes
/// the start slower, so no failure matters, and it need not be saved more often than the log is pruned.
final class SavedPin {
    private static final Logger LOG = LoggerFactory.getLogger(SavedPin.class);
    private static final Pattern CONTENT = Pattern.compile("format=1\nindex=([1-9]\\d{0,17})\n");

    private final MemberFiles files;
    private long saved;

    SavedPin(MemberFiles files) {
        this.files = files;
    }

    /// The first entry that the backup needs; 1 if that is unknown, as after an upgrade from 0.3.0.
    static long read(MemberFiles files) {
        try {
            Matcher content = CONTENT.matcher(files.read(BackupFile.PIN).orElse(""));
            return content.matches() ? Long.parseLong(content.group(1)) : 1;
        } catch (IOException e) {
            LOG.warn("ignoring the saved position of the backup: {}", Reason.of(e));
            return 1;
        }
    }

    synchronized void save(long index) {
        try {
            if (index != saved) {
                files.save(BackupFile.PIN, "format=1\nindex=" + index + "\n");
                saved = index;
            }
        } catch (IOException e) {
            LOG.debug("cannot save the position of the backup: {}", Reason.of(e));
        }
    }
}
