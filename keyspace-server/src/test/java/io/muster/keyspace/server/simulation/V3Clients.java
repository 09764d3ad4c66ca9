package io.muster.keyspace.server.simulation;

import com.google.protobuf.Message;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.host.loop.SimulatedProcess;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.check.ClientCall;
import io.muster.mvcc.check.EventLog;
import io.muster.mvcc.check.RandomRequests;
import io.muster.mvcc.check.V3Check;
import io.muster.mvcc.check.WatchLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The v3 clients of a simulated cluster. What they observe is checked at the end, for each history. A call that
/// another history has answered counts as unanswered, because a forced start may have kept it.
final class V3Clients {
    // Leases are timed in milliseconds.
    private static final long STAMP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final World world;
    private final RandomRequests requests = new RandomRequests(1, 0);
    private final Map<Long, Sent> calls = new LinkedHashMap<>();
    private final Map<WatchLog, SimulatedHistory> streams = new LinkedHashMap<>();
    private final List<SimulatedWatcher> watchers = new ArrayList<>();
    private final Map<SimulatedProcess, SimulatedServices> services = new HashMap<>();
    private int taskNanos;
    private long now;
    private long acknowledged;

    /// @param due the time of its move, which no entry for it can precede
    /// @param history null without a response
    private record Sent(ClientCall call, long due, @Nullable SimulatedHistory history) {}

    V3Clients(World world) {
        this.world = world;
    }

    /// A time that grows with each call. The world's time goes back after a member has waited for its disk.
    long now() {
        now = Math.max(now + 1, world.timeline().nanos());
        return now;
    }

    /// See [SimulatedProcess#v3TasksTake]. It applies to services that start later.
    void tasksTake(int nanos) {
        taskNanos = nanos;
    }

    /// The services of a running member, which start at their first use.
    SimulatedServices servicesOf(SimulatedMember member) {
        return services.computeIfAbsent(member.process(), process -> {
            process.v3TasksTake(taskNanos);
            return new SimulatedServices(
                    member.member(), process, fault -> world.found("a v3 service failed: " + fault));
        });
    }

    boolean isUsed() {
        return !calls.isEmpty() || !watchers.isEmpty();
    }

    long acknowledged() {
        return acknowledged;
    }

    /// Sends the request that follows from a move's number and from earlier responses.
    void call(SimulatedMember member, Move move) {
        RandomGenerator random = new SplittableRandom(move.number(1));
        Message request =
                switch (random.nextInt(10)) {
                    case 0 ->
                        requests.upkeep(
                                random, member.history().log().v3().events().last());
                    case 1, 2, 3 -> requests.lease(random);
                    default -> requests.keys(random);
                };
        send(member, request, TimeUnit.MILLISECONDS.toNanos(move.millis()));
    }

    /// Reads all keys of a member, and their hash.
    void readAll(SimulatedMember member) {
        send(member, RandomRequests.readAll(), 0);
        send(member, HashKVRequest.getDefaultInstance(), 0);
    }

    private void send(SimulatedMember member, Message request, long due) {
        long invoked = now();
        calls.put(invoked, new Sent(ClientCall.unanswered(request, invoked), due, null));
        servicesOf(member).call(request, result -> {
            ClientCall call = new ClientCall(request, invoked, now(), result);
            calls.put(invoked, new Sent(call, due, call.isUnknown() ? null : member.history()));
            requests.learn(call);
            acknowledged += result instanceof Result.Ok<?> ? 1 : 0;
            world.tell("member " + member.id() + " answers " + call.summary());
        });
    }

    void watch(SimulatedMember member, Move move) {
        if (member.data().record().isBound()) {
            watchers.add(new SimulatedWatcher(world, member, new SplittableRandom(move.number(1))));
        }
    }

    void watched(SimulatedHistory history, WatchLog stream) {
        streams.put(stream, history);
    }

    List<SimulatedWatcher> watchers() {
        return watchers;
    }

    /// Compares the store of a running member with the committed log.
    void compare(SimulatedMember member) {
        if (isUsed() && member.member().v3InUse().isDone()) {
            // Leases must expire without a client.
            var _ = servicesOf(member);
            MvccState state = member.member().v3().state();
            CommittedLog log = member.history().log();
            if (state.appliedIndex() <= log.last()) {
                log.v3().mustHaveHad(member.id(), state);
            }
        }
    }

    /// @throws Violation for the first one
    void check(Histories histories) {
        for (SimulatedHistory history : histories.all()) {
            List<ClientCall> own = calls.values().stream()
                    .map(sent -> sent.history() == history
                            ? sent.call()
                            : ClientCall.unanswered(
                                    sent.call().request(), sent.call().invoked()))
                    .toList();
            List<WatchLog> watched = streams.keySet().stream()
                    .filter(stream -> streams.get(stream) == history)
                    .toList();
            EventLog events = history.log().v3().events();
            V3Check check = new V3Check(own, watched, events, this::mayHavePassed);
            long seen = check.newestSeenBefore(Long.MAX_VALUE);
            if (seen > events.last()) {
                throw new Violation("a client saw revision " + seen + ", but " + history + " ends at " + events.last());
            }
            List<String> violations = check.violations();
            if (!violations.isEmpty()) {
                throw new Violation(violations.getFirst());
            }
        }
    }

    private boolean mayHavePassed(Duration ttl, long invoked, long until) {
        return until + STAMP_NANOS - Objects.requireNonNull(calls.get(invoked)).due() >= ttl.toNanos();
    }
}
