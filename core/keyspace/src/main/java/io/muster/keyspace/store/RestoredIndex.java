package io.muster.keyspace.store;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.ClusterRecord;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The index at which a store continues after a restore or a forced start.
///
/// Clients may have seen indexes that the restored data lacks. If those were used again, fencing tokens would
/// decrease and watches would miss events without an error. Only the time is known to be greater than in every lost
/// history, including earlier restores of the same file, so the index follows from it.
public final class RestoredIndex {
    /// The increase where the time cannot be used.
    public static final long FIXED_BUMP = 1_000_000_000;

    /// The highest index that a bump may reach, which leaves room for later writes.
    public static final long MAX = 1L << 62;

    // More than a cluster sustains. Indexes stay below 10^14, the limit of some JSON libraries, until 2051.
    private static final long PER_SECOND = 100_000;

    private static final long EPOCH_SECOND = 1_577_836_800; // 2020-01-01
    private static final String CAUSE = " by a restore at index ";
    private static final Pattern IN_CAUSE = Pattern.compile(CAUSE + "(\\d{1,19})$");

    private RestoredIndex() {}

    /// The seconds since 2020; negative for a clock that is not set.
    public static long seconds(Instant time) {
        return time.getEpochSecond() - EPOCH_SECOND;
    }

    /// An image whose store continues above the indexes of lost histories. Nodes keep their indexes.
    public static StoreImage bump(StoreImage image) {
        return hasRecord(image)
                ? image.withCluster(image.cluster().restoredAt(ClusterRecord.RESTORE_PENDING))
                : bump(image, FIXED_BUMP);
    }

    /// An image whose index is greater by `amount`, and that has no event history; the same image for 0.
    ///
    /// @throws IllegalArgumentException when the amount is out of range
    public static StoreImage bump(StoreImage image, long amount) {
        long room = Math.max(0, MAX - image.index());
        if (amount < 0 || amount > room) {
            throw new IllegalArgumentException(
                    "cannot increase the index by " + amount + "; use a number from 0 to " + room);
        }
        if (amount == 0) {
            return image;
        }
        long index = image.index() + amount;
        ClusterRecord cluster = hasRecord(image) ? image.cluster().restoredAt(index) : image.cluster();
        List<HistorySlot> history = HistorySlot.cleared(image.history(), index);
        return new StoreImage(index, image.logTime(), image.root(), image.members(), history, image.access(), cluster);
    }

    /// The index of the restore that the cause of error 401 names; 0 when it names none.
    public static long inCause(String cause) {
        Matcher index = IN_CAUSE.matcher(cause);
        return index.find() ? Long.parseUnsignedLong(index.group(1)) : 0;
    }

    static String cause(long restoredIndex) {
        return CAUSE + restoredIndex;
    }

    static long after(long index, Instant now) {
        long byTime = seconds(now) * PER_SECOND;
        // The clock is not set, or an earlier bump went far beyond it. So the time does not cover the lost writes.
        boolean unusable = byTime < 0 || byTime < index - FIXED_BUMP;
        return unusable ? index + FIXED_BUMP : Math.max(index + PER_SECOND, byTime);
    }

    // Data of cluster version 1 must remain readable by builds that know no other.
    private static boolean hasRecord(StoreImage image) {
        return Feature.CLUSTER_RECORD.isIn(image.cluster().version());
    }
}
