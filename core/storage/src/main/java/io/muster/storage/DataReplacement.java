package io.muster.storage;

import io.muster.common.os.Reason;
import io.muster.storage.DamageMark.Stage;
import io.muster.storage.Disk.OpenFile;
import io.muster.storage.RecordCodec.Placed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces a damaged member's data with an empty WAL that keeps its term and vote. The [DamageMark] records each
/// step, so a start completes an interrupted replacement.
public final class DataReplacement {
    private static final Logger LOG = LoggerFactory.getLogger(DataReplacement.class);
    private static final Comparator<LogRecord.Vote> BY_AGE =
            Comparator.comparingLong(LogRecord.Vote::term).thenComparing(vote -> vote.votedFor() != 0);

    private DataReplacement() {}

    /// Has the member's next start replace its data. Call only when another member has all that it has acknowledged.
    ///
    /// @param log the member's WAL, whose end is saved first; null if it is damaged, so that the member stops
    ///     counting toward a quorum
    public static void begin(MemberFiles files, Disk disk, String finding, @Nullable IntactLog log) throws IOException {
        DamageFiles damage = files.damage();
        List<LogRecord.Vote> votes = lastVotes(files, disk);
        votes.add(damage.mark().map(DamageMark::vote).orElse(new LogRecord.Vote(0, 0)));
        if (log == null) {
            files.setLacking(true);
        } else {
            votes.add(log.vote());
            files.setLacking(log.end());
        }
        damage.deleteOld();
        damage.save(new DamageMark(Stage.GRANTED, finding, Collections.max(votes, BY_AGE)));
    }

    /// Whether a member has given up its data for a repair, and has not received all of it again.
    public static boolean isUnderWay(MemberFiles files) throws IOException {
        DamageFiles damage = files.damage();
        return files.isLacking()
                && (damage.hasOld()
                        || damage.mark()
                                .filter(mark -> mark.stage() != Stage.FOUND)
                                .isPresent());
    }

    /// Completes a replacement, if one has begun.
    static void finish(MemberFiles files, Disk disk, SegmentSizes sizes) throws IOException {
        DamageFiles damage = files.damage();
        Optional<DamageMark> found = damage.mark().filter(mark -> mark.stage() != Stage.FOUND);
        if (found.isEmpty()) {
            return;
        }
        DamageMark mark = found.get();
        if (mark.stage() == Stage.GRANTED) {
            files.delete(BackupFile.PROOFS);
            damage.setAside();
            damage.save(mark.at(Stage.MOVED));
        }
        try (WriteAheadLog log = new WriteAheadLog(files, disk, sizes, LogReader.read(files, disk, 0, 0))) {
            log.append(mark.vote());
            log.flush();
        }
        damage.clearMark();
    }

    // Each segment begins with the vote, so earlier ones matter only if that record is lost.
    private static List<LogRecord.Vote> lastVotes(MemberFiles files, Disk disk) throws IOException {
        List<LogRecord.Vote> votes = new ArrayList<>();
        for (String name : disk.list(files.wal()).reversed()) {
            if (votes.isEmpty() && name.endsWith(".log")) {
                addVotes(disk, files.wal().resolve(name), votes);
            }
        }
        return votes;
    }

    private static void addVotes(Disk disk, Path segment, List<LogRecord.Vote> votes) {
        try (OpenFile file = disk.open(segment)) {
            ByteBuffer bytes = ByteBuffer.allocateDirect(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            bytes.flip();
            for (int position = 0; position < bytes.limit(); ) {
                Placed placed = RecordCodec.read(bytes, position);
                if (placed != null && placed.record() instanceof LogRecord.Vote vote) {
                    votes.add(vote);
                }
                position = placed == null ? position + 8 : placed.end();
            }
        } catch (IOException e) {
            // A member with a damaged WAL does not vote until it has caught up, so a forgotten vote does no harm.
            LOG.warn("cannot read the vote in {}", Reason.of(segment, e));
        }
    }
}
