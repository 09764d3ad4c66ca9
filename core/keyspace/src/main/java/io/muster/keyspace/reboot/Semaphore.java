package io.muster.keyspace.reboot;

import io.muster.keyspace.reboot.LockOutcome.Done;
import io.muster.keyspace.reboot.LockOutcome.Reason;
import io.muster.keyspace.reboot.LockOutcome.Refused;
import java.util.List;
import java.util.stream.Stream;

/// Places that machines hold.
///
/// @param free how many places can be taken; negative when there are fewer places than holders
/// @param holders in alphabetical order
public record Semaphore(int free, int places, List<String> holders) {
    /// One machine at a time.
    static final Semaphore FIRST = new Semaphore(1, 1, List.of());

    public Semaphore {
        holders = holders.stream().sorted().toList();
    }

    /// Takes a place.
    LockOutcome take(String holder) {
        if (free <= 0) {
            return new Refused(Reason.FULL, "semaphore is at " + free);
        }
        if (holders.contains(holder)) {
            return new Refused(Reason.HELD, "holder exists");
        }
        return new Done(
                this,
                new Semaphore(
                        free - 1,
                        places,
                        Stream.concat(holders.stream(), Stream.of(holder)).toList()));
    }

    /// Gives a place back.
    LockOutcome release(String holder) {
        if (!holders.contains(holder)) {
            return new Refused(Reason.NOT_HELD, "holder does not exist");
        }
        return new Done(
                this,
                new Semaphore(
                        free + 1,
                        places,
                        holders.stream().filter(each -> !each.equals(holder)).toList()));
    }

    /// Changes how many places there are. Holders keep theirs.
    LockOutcome resize(int wanted) {
        return new Done(this, new Semaphore(free + wanted - places, wanted, holders));
    }
}
