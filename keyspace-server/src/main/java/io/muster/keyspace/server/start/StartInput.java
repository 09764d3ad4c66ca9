package io.muster.keyspace.server.start;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.PeerProbe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The arguments of the decision, with the means to write it as straight code. A rule that lacks an
/// observation ends the decision with the request for it, and runs again from its beginning once the result
/// is there.
record StartInput(StartSettings settings, LocalData data, ClusterObservation seen) {
    /// How long a condition must last before a server acts on it, since another machine may be restarting.
    static final Duration GRACE = Duration.ofSeconds(10);

    /// Carries the next step out of any depth of the rules. It never leaves [StartSequence].
    static final class Decided extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient StartStep step;

        Decided(StartStep step) {
            super(null, null, false, false);
            this.step = step;
        }

        StartStep step() {
            return step;
        }
    }

    /// The result of a request in this round.
    <A> A need(StartRequest<A> request) {
        Optional<A> result = seen.result(request);
        if (result.isEmpty()) {
            throw new Decided(request);
        }
        return result.get();
    }

    /// Makes a change, and ends the round.
    StartStep change(StartEffect<?> effect) {
        return seen.result(effect).isPresent() ? new StartStep.Again() : effect;
    }

    void report(StartStep.Level level, String line) {
        var report = new StartStep.Report(level, line);
        if (!seen.hasReported(report)) {
            throw new Decided(report);
        }
    }

    List<PeerProbe> probe(List<String> urls) {
        return urls.isEmpty()
                ? List.of()
                : need(new StartQuery.ProbePeers(urls)).results();
    }

    static Stream<String> peerUrls(List<MemberInfo> members) {
        return members.stream().flatMap(member -> member.peerUrls().stream());
    }
}
