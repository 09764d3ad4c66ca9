package io.muster.keyspace.server.start.step;

import io.muster.member.cluster.TurnMessages.TurnReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// All that a start has learned from outside its data directory. It is immutable.
///
/// A round begins with a look at the data directory, and ends with a wait. Within a round, each request is
/// made once, and time stands still. Of earlier rounds, the latest result of each type is kept.
public final class ClusterObservation {
    private static final int REPORTS_MAX = 256;
    // A longer round means that the process or the machine has stood still, and has seen nothing meanwhile.
    private static final long ROUND_NANOS_MAX = Duration.ofSeconds(15).toNanos();

    private record Result(Object value, long nanos) {}

    /// @param count the consecutive waits with this cause
    /// @param lastNanos when the latest of them began
    private record Waiting(WaitCause cause, long sinceNanos, int count, long lastNanos, long watchedNanos) {
        Waiting repeatedAt(long nanos) {
            long watched = watchedNanos + Math.min(nanos - lastNanos, ROUND_NANOS_MAX);
            return new Waiting(cause, sinceNanos, count + 1, nanos, watched);
        }
    }

    /// The waits of one kind.
    private record Waits(int count, long firstNanos) {}

    private record Past(
            Map<Class<?>, Result> results,
            Optional<Waiting> waiting,
            Map<WaitCause.Kind, Waits> waits,
            List<StartStep.Report> reports,
            boolean proxy) {}

    private final long nanos;
    private final long random;
    private final Map<StartRequest<?>, Result> results;
    private final Past past;
    private final TurnReport turnReport;

    private ClusterObservation(
            long nanos, long random, Map<StartRequest<?>, Result> results, Past past, TurnReport turnReport) {
        this.nanos = nanos;
        this.random = random;
        this.results = results;
        this.past = past;
        this.turnReport = turnReport;
    }

    /// Before the first round.
    public static ClusterObservation nothing() {
        return new ClusterObservation(
                0, 0, Map.of(), new Past(Map.of(), Optional.empty(), Map.of(), List.of(), false), TurnReport.NO_SPARE);
    }

    public ClusterObservation inNewRound(long nowNanos, long newRandom) {
        Map<Class<?>, Result> latest = new HashMap<>(past.results());
        for (Result result : results.values()) {
            // A service that has lost a publication does not undo its cluster.
            if (!(result.value() instanceof PublicationReply.Read read
                            && read.cluster().isEmpty())
                    || publication().isEmpty()) {
                latest.put(result.value().getClass(), result);
            }
        }
        return new ClusterObservation(
                nowNanos,
                newRandom,
                Map.of(),
                new Past(latest, past.waiting(), past.waits(), past.reports(), past.proxy()),
                turnReport);
    }

    public ClusterObservation reporting(TurnReport report) {
        return new ClusterObservation(nanos, random, results, past, report);
    }

    public <A> ClusterObservation with(StartRequest<A> request, A result, long nowNanos) {
        Map<StartRequest<?>, Result> more = new LinkedHashMap<>(results);
        more.put(request, new Result(result, nowNanos));
        return new ClusterObservation(nanos, random, more, past, turnReport);
    }

    public ClusterObservation after(StartStep.Report report) {
        List<StartStep.Report> reports = new ArrayList<>(past.reports());
        reports.add(report);
        return with(new Past(past.results(), past.waiting(), past.waits(), reports, past.proxy()));
    }

    public ClusterObservation after(StartStep.Wait wait, long nowNanos) {
        Waiting waiting = waitingFor(wait.cause())
                .map(same -> same.repeatedAt(nowNanos))
                .orElseGet(() -> new Waiting(wait.cause(), nowNanos, 1, nowNanos, 0));
        Map<WaitCause.Kind, Waits> waits = new HashMap<>(past.waits());
        waits.merge(
                wait.cause().kind(),
                new Waits(1, nowNanos),
                (before, _) -> new Waits(before.count() + 1, before.firstNanos()));
        // Only between rounds, so that a round never repeats a report.
        List<StartStep.Report> reports = past.reports().size() > REPORTS_MAX ? List.of() : past.reports();
        return with(new Past(past.results(), Optional.of(waiting), waits, reports, past.proxy()));
    }

    /// For the start that follows a member's finding that a copy has its place.
    public ClusterObservation afterDisplacement() {
        return after(new StartStep.Wait(WaitCause.Kind.PLACE_LOST.cause(), "", Duration.ZERO), nanos);
    }

    public ClusterObservation asProxy() {
        return with(new Past(past.results(), past.waiting(), past.waits(), past.reports(), true));
    }

    private ClusterObservation with(Past changed) {
        return new ClusterObservation(nanos, random, results, changed, turnReport);
    }

    /// The result of a request in this round.
    @SuppressWarnings("unchecked") // Only `with` adds results, and it matches the types.
    public <A> Optional<A> result(StartRequest<A> request) {
        Result result = results.get(request);
        return result == null ? Optional.empty() : Optional.of((A) result.value());
    }

    /// The results of this type in this round.
    public <A> List<A> results(Class<A> type) {
        return results.values().stream()
                .map(Result::value)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /// What this round's requests for a place say about this server.
    public TurnReport turnReport() {
        return turnReport;
    }

    /// The latest result of this type from an earlier round.
    public <A> Optional<A> earlier(Class<A> type) {
        return Optional.ofNullable(past.results().get(type)).map(result -> type.cast(result.value()));
    }

    /// Whether that result is younger than the limit.
    public boolean isRecent(Class<?> type, Duration limit) {
        Result result = past.results().get(type);
        return result != null && nanos - result.nanos() < limit.toNanos();
    }

    /// The latest publication that an earlier round has found.
    public Optional<PublicationReply.Read> publication() {
        return earlier(PublicationReply.Read.class)
                .filter(read -> read.cluster().isPresent());
    }

    /// Whether all waits of at least this period have had this cause.
    public boolean hasLasted(WaitCause cause, Duration period) {
        return waitingFor(cause)
                .filter(same -> nanos - same.sinceNanos() >= period.toNanos())
                .isPresent();
    }

    /// For how long all waits have had this cause, without the time in which this server has not looked.
    public Duration watched(WaitCause cause) {
        return Duration.ofNanos(waitingFor(cause).map(Waiting::watchedNanos).orElse(0L));
    }

    /// The number of consecutive waits with this cause.
    public int repetitions(WaitCause cause) {
        return waitingFor(cause).map(Waiting::count).orElse(0);
    }

    /// The number of waits of this kind in the whole start.
    public int waits(WaitCause.Kind kind) {
        return Optional.ofNullable(past.waits().get(kind)).map(Waits::count).orElse(0);
    }

    /// The time since the first wait of this kind; zero if there has been none.
    public Duration sinceFirst(WaitCause.Kind kind) {
        return Duration.ofNanos(Optional.ofNullable(past.waits().get(kind))
                .map(all -> nanos - all.firstNanos())
                .orElse(0L));
    }

    /// Whether this start has asked a running cluster for a place. It then neither registers nor begins as an
    /// initial member, even if the members that showed why fall silent.
    public boolean hasApplied() {
        return earlier(JoinReply.Planned.class).isPresent()
                || earlier(JoinReply.Declined.class).isPresent();
    }

    boolean hasReported(StartStep.Report report) {
        return past.reports().contains(report);
    }

    /// Whether this server already serves as a proxy or standby.
    public boolean isProxy() {
        return past.proxy();
    }

    /// A random number for this round.
    public long random() {
        return random;
    }

    private Optional<Waiting> waitingFor(WaitCause cause) {
        return past.waiting().filter(waiting -> waiting.cause().equals(cause));
    }
}
