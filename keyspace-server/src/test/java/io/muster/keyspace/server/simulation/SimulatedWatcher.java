package io.muster.keyspace.server.simulation;

import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.check.RandomRequests;
import io.muster.mvcc.check.WatchLog;
import io.muster.mvcc.check.Watcher;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A v3 client with some watches. It stalls, asks for progress, and resumes on other members.
final class SimulatedWatcher {
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(600);

    private final World world;
    private final RandomGenerator random;
    private final boolean slow;
    private final boolean roams;
    private Watcher watcher;
    private SimulatedHistory history;
    private @Nullable Connection connection;

    // The only members that it uses once the faults have ended; empty before.
    private List<SimulatedMember> last = List.of();

    private record Connection(SimulatedMember member, SimulatedServices services, SimulatedCall call) {}

    SimulatedWatcher(World world, SimulatedMember member, RandomGenerator random) {
        this.world = world;
        this.random = random;
        this.slow = random.nextBoolean();
        this.roams = random.nextBoolean();
        this.history = member.history();
        this.watcher = newWatcher();
        connect(member);
        world.timeline().after(random.nextLong(STEP_NANOS_MAX), this::step);
    }

    /// Stays on one of these members, and reads all that it is sent.
    void settleOn(List<SimulatedMember> members) {
        last = members;
    }

    boolean hasSeenAll(SimulatedHistory kept) {
        return history == kept && watcher.hasReached(kept.log().v3().events().last());
    }

    private Watcher newWatcher() {
        return new Watcher(RandomRequests.watches(random, history.log().v3().events()));
    }

    private void step() {
        world.timeline().after(random.nextLong(STEP_NANOS_MAX), this::step);
        if (connection != null && isUsable(connection) && (!roams || !last.isEmpty() || random.nextInt(8) != 0)) {
            use(connection.call());
            return;
        }
        if (connection != null) {
            connection.call().complete();
        }
        List<SimulatedMember> members = last.isEmpty() ? List.copyOf(world.members()) : last;
        SimulatedMember member = members.get(random.nextInt(members.size()));
        if (member.isRunning() && member.data().record().isBound()) {
            connect(member);
        }
    }

    private void use(SimulatedCall call) {
        call.stall(slow && last.isEmpty() && random.nextInt(4) != 0);
        if (random.nextBoolean()) {
            call.request(Watcher.PROGRESS_REQUEST);
        }
    }

    private boolean isUsable(Connection used) {
        return !used.call().isEnded()
                && used.member().isRunning()
                && world.v3().servicesOf(used.member()) == used.services()
                && (last.isEmpty() || last.contains(used.member()));
    }

    // Revisions of another history mean nothing.
    private void connect(SimulatedMember member) {
        if (member.history() != history) {
            history = member.history();
            watcher = newWatcher();
        }
        WatchLog stream = watcher.connect("a stream to member " + member.id());
        SimulatedCall call = world.v3().servicesOf(member).open(Watcher.PROGRESS_REQUEST, result -> {
            // After a forced start, the member's history may have been a wrong guess so far.
            history = member.history();
            world.v3().watched(history, stream);
            if (result instanceof Result.Ok<?> ok
                    && !watcher.received(stream, world.v3().now(), (WatchResponse) ok.value())) {
                Objects.requireNonNull(connection).call().complete();
            }
        });
        connection = new Connection(member, world.v3().servicesOf(member), call);
        stream.requests().forEach(call::request);
        use(call);
    }
}
