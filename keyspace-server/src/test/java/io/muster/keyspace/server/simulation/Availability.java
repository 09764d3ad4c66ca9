package io.muster.keyspace.server.simulation;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.member.MemberProbe;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The check that a [WorkingQuorum] acknowledges a write within a bound, while all present faults stay in place.
///
/// The bound has a fixed part for one election and one write, a part for each election that has to be repeated, and
/// the round trips that the data of a lagging voter needs. Finding that voter's position gets no time of its own.
final class Availability {
    private static final long TIMEOUT_NANOS = SimulatedMember.ELECTION_TIMEOUT.toNanos();
    // Followers wait for a silent leader, which waits for them in turn before it steps down. An election follows.
    private static final int TIMEOUTS = 4;
    // Pre-vote, vote, a follower's position, the term's first entry, and a forwarded write.
    private static final int ROUND_TRIPS = 12;
    // Any election may be lost by chance, but not many in a row.
    private static final int REPEATED_ELECTIONS_MAX = 6;
    private static final int TIMEOUTS_PER_ELECTION = 2;
    // As in `DiskTrial`: a slow leader must first notice that it is slow.
    private static final int TIMEOUTS_FOR_SLOW_DISK = 3;
    // A damaged member waits for a grant before it concludes that the others have no leader. It waits twice if
    // it first tries its old files, and cannot start on them.
    private static final int TIMEOUTS_FOR_REPAIR = 5;
    // A connection whose packets are dropped looks like a slow one until its own timeout.
    private static final int TIMEOUTS_FOR_DEAD_CONNECTION = 3;
    // Four rounds of the search, in which old addresses drop packets: to learn of the others, to rule out a
    // copy, and to be admitted by a member whose own round has just begun.
    private static final int TIMEOUTS_FOR_MOVE = 10;
    private static final int FORCES_FOR_STALE_REPORT = 6;
    private static final int ENTRIES_PER_ROUND_TRIP = 1_000;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Key KEY = Key.of("/available");

    private final World world;
    private Figures figures = Figures.NONE;
    private int writes;

    /// @param measured the checks that ended with an acknowledged write
    /// @param degraded those of them with a voter outside the quorum
    /// @param skipped the checks without a working quorum
    /// @param worstRatio the highest ratio of a write's time to its bound
    record Figures(long measured, long degraded, long skipped, double worstRatio) {
        static final Figures NONE = new Figures(0, 0, 0, 0);

        Figures plus(Figures other) {
            return new Figures(
                    measured + other.measured,
                    degraded + other.degraded,
                    skipped + other.skipped,
                    Math.max(worstRatio, other.worstRatio));
        }

        @Override
        public String toString() {
            return "availability: measured %,d times (%,d with a faulty voter), skipped %,d times, at worst %.2f of the bound"
                    .formatted(measured, degraded, skipped, worstRatio);
        }
    }

    Availability(World world) {
        this.world = world;
    }

    Figures figures() {
        return figures;
    }

    /// Lets time pass until a write is acknowledged, or no quorum works.
    ///
    /// @throws Violation when the bound is exceeded
    void expectWrite() {
        // A fault that was injected earlier may strike only now, such as a crash at a later fsync.
        for (Optional<WorkingQuorum> quorum = WorkingQuorum.in(world);
                quorum.isPresent();
                quorum = WorkingQuorum.in(world)) {
            if (new Measurement(quorum.get()).run()) {
                return;
            }
        }
        world.tell("no quorum of intact voters is connected");
        figures = figures.plus(new Figures(0, 0, 1, 0));
    }

    private final class Measurement {
        private final WorkingQuorum quorum;
        private final long beginNanos = world.timeline().nanos();
        private final long firstTerm;
        private final long roundTripNanos;
        private final long transferRoundTrips;
        private final long faultTimeouts;
        private final List<SimulatedMember> up =
                world.members().stream().filter(SimulatedMember::isUp).toList();
        private long acknowledgedNanos = Long.MAX_VALUE;

        Measurement(WorkingQuorum quorum) {
            this.quorum = quorum;
            this.firstTerm = term();
            this.roundTripNanos = slowestRoundTrip();
            this.transferRoundTrips = transferRoundTrips();
            boolean slow = up.stream().anyMatch(member -> member.isStalled(TIMEOUT_NANOS / 2));
            long slowestForce = up.stream()
                    .mapToLong(SimulatedMember::extraForceNanos)
                    .max()
                    .orElse(0);
            boolean damaged =
                    quorum.members().stream().anyMatch(member -> member.data().isSpoiled());
            boolean dropped = up.stream().anyMatch(from -> up.stream()
                    .anyMatch(to -> world.network().awaitsTimeout(from.machine(), to.machine())));
            // A leader notices that it depends on a follower without memory only when its other connections close.
            boolean full = up.stream().anyMatch(member -> member.heap().isLimited());
            this.faultTimeouts = (dropped || full ? TIMEOUTS_FOR_DEAD_CONNECTION : 0)
                    // The others must find a damaged member on its old files, while it waits, and without them.
                    + (world.addresses().involves(quorum.members()) ? TIMEOUTS_FOR_MOVE * (damaged ? 3 : 1) : 0)
                    + (slow ? TIMEOUTS_FOR_SLOW_DISK : 0)
                    // A member whose engine waits for its disk still names a mover's previous process.
                    + (world.addresses().involves(quorum.members())
                            ? FORCES_FOR_STALE_REPORT * slowestForce / TIMEOUT_NANOS
                            : 0)
                    + (damaged ? TIMEOUTS_FOR_REPAIR : 0);
        }

        /// Returns false when another fault has struck meanwhile.
        boolean run() {
            world.tell(quorum + " must commit a write within " + bound());
            long retryNanos = beginNanos;
            for (long now = beginNanos; acknowledgedNanos == Long.MAX_VALUE; now += POLL_NANOS) {
                if (hasNewFault()) {
                    return false;
                }
                requireInTime(now);
                if (now >= retryNanos) {
                    retryNanos += RETRY_NANOS;
                    quorum.running().forEach(this::write);
                }
                world.runUntil(now + POLL_NANOS);
                world.check();
            }
            requireInTime(acknowledgedNanos);
            boolean degraded = !quorum.members().stream()
                    .map(SimulatedMember::id)
                    .toList()
                    .containsAll(quorum.history().voters());
            double ratio = (double) (acknowledgedNanos - beginNanos) / boundNanos();
            figures = figures.plus(new Figures(1, degraded ? 1 : 0, 0, ratio));
            world.tell("a write is acknowledged after " + millis(acknowledgedNanos - beginNanos) + " ms");
            return true;
        }

        private boolean hasNewFault() {
            return !up.stream().allMatch(SimulatedMember::isUp)
                    || WorkingQuorum.in(world)
                            .filter(now -> now.members().containsAll(quorum.members()))
                            .isEmpty();
        }

        // A client that gets no response tries again, because a request to a former leader is lost.
        private void write(SimulatedMember via) {
            var command = new Command.Set(KEY, false, "a" + ++writes, null, false);
            var _ = world.clients().write(via, command, 0).thenAccept(outcome -> {
                if (outcome instanceof Event) {
                    acknowledgedNanos =
                            Math.min(acknowledgedNanos, world.timeline().nanos());
                }
            });
        }

        private void requireInTime(long nanos) {
            if (nanos - beginNanos > boundNanos()) {
                throw new Violation(
                        "a connected quorum of intact voters commits no write within " + bound() + ": " + quorum);
            }
        }

        private long boundNanos() {
            return timeouts() * TIMEOUT_NANOS + roundTrips() * roundTripNanos;
        }

        private String bound() {
            return "%d ms (%d election timeouts and %d round trips of %d ms)"
                    .formatted(millis(boundNanos()), timeouts(), roundTrips(), millis(roundTripNanos));
        }

        private long timeouts() {
            long repeated = Math.clamp(term() - firstTerm - 1, 0, REPEATED_ELECTIONS_MAX);
            return TIMEOUTS + repeated * TIMEOUTS_PER_ELECTION + faultTimeouts;
        }

        private long roundTrips() {
            return ROUND_TRIPS + transferRoundTrips;
        }

        private long term() {
            return quorum.running().stream()
                    .mapToLong(member -> MemberProbe.logOf(member.member()).term())
                    .max()
                    .orElse(0);
        }

        // The leader may be outside the quorum, behind a slow link. A round trip includes an fsync at each end.
        private long slowestRoundTrip() {
            long slowest = 0;
            for (SimulatedMember one : quorum.members()) {
                for (SimulatedMember other : up) {
                    if (one == other || world.network().canConnect(one.machine(), other.machine())) {
                        long link = world.network()
                                .roundTripNanos(
                                        one.machine(),
                                        other.machine(),
                                        world.sizes().engine().partBytes());
                        slowest = Math.max(slowest, link + one.usualForceNanos() + other.usualForceNanos());
                    }
                }
            }
            return slowest;
        }

        // A lagging voter gets entries, and possibly a snapshot before them.
        private long transferRoundTrips() {
            long position = quorum.neededPosition();
            long end = quorum.running().stream()
                    .mapToLong(member -> MemberProbe.logOf(member.member()).lastIndex())
                    .max()
                    .orElseThrow();
            CommittedLog log = quorum.history().log();
            long bytes = position >= log.last() ? 0 : log.bytesAfter(position) + log.stateBytes();
            return Math.max(0, end - position) / ENTRIES_PER_ROUND_TRIP
                    + bytes / world.sizes().engine().partBytes();
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
