package io.muster.member.peer;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Where in the log a member's last move was committed. A member that does not know of the move has committed less, so
/// the arrival tells a member that has moved from an older copy of its disk.
///
/// @param index a Raft index at which the log listed the new URLs; 0 if the member has never moved
/// @param termStart the first known entry of the term that has committed the move. Copies begin a term of their own
/// @param fingerprints those of the entries from there on. The first entry of a term may be equal in two logs
record Arrival(long index, long termStart, List<Long> fingerprints) {
    static final Arrival NONE = new Arrival(0, 0, List.of());

    private static final int ENTRIES = 2;

    Arrival {
        fingerprints = List.copyOf(fingerprints);
    }

    /// For the engine's thread, once the move is applied.
    static Arrival in(ClusterView cluster, long termStart) {
        long applied = cluster.appliedIndex();
        return new Arrival(
                applied,
                termStart,
                LongStream.rangeClosed(termStart, applied)
                        .limit(ENTRIES)
                        .mapToObj(cluster::fingerprintOf)
                        .toList());
    }

    /// Whether a log without the move has committed entries that the mover's log cannot have.
    ///
    /// @param applied the last entry that is applied from that log
    /// @param log see [ClusterView#fingerprintOf]
    boolean contradicts(long applied, LongUnaryOperator log) {
        for (int i = 0; i < fingerprints.size() && termStart + i <= applied; i++) {
            long own = log.applyAsLong(termStart + i);
            if (own != 0 && fingerprints.get(i) != 0 && own != fingerprints.get(i)) {
                return true;
            }
        }
        return index != 0 && applied >= index;
    }

    /// One line, without its end.
    String toText() {
        return Stream.concat(Stream.of(index, termStart), fingerprints.stream())
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /// [#NONE] if the line is malformed.
    static Arrival parse(String line) {
        try {
            List<Long> numbers =
                    Stream.of(line.split(" ", -1)).map(Long::valueOf).toList();
            return numbers.size() < 2
                    ? NONE
                    : new Arrival(numbers.get(0), numbers.get(1), numbers.subList(2, numbers.size()));
        } catch (NumberFormatException _) {
            return NONE;
        }
    }
}
