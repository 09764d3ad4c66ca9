package io.muster.keyspace.server.simulation;

import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.MemberProbe;
import io.muster.member.cluster.Membership;
import io.muster.member.replica.MemberSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// A recovery drill: a copy of a member's disk is forced at another address, and becomes a cluster. It is cut off from
/// the original until the network heals. The original must not be fenced, unless the copied member has been
/// unreachable for longer than a restart takes, and then only until that is back.
final class Drill {
    /// The machine of the copy. The members that it adds follow, and have their machines' numbers as IDs.
    static final int FIRST_MACHINE = 200;

    static final int SIZE_MAX = 4;

    // The options of a drill, which can be added up.
    static final int REPLACES_FIRST = 1;
    static final int FORCES_AGAIN = 2;
    static final int RESTARTS = 4;

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(8);
    // The others need this long to connect to a member that is back.
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(40);

    private final World world;
    private final SimulatedMember origin;
    private final Map<Long, UncheckedMachine> machines = new TreeMap<>();
    private final Deque<BooleanSupplier> steps = new ArrayDeque<>();
    private final Set<Long> fenced = new HashSet<>();
    private CompletableFuture<?> request = CompletableFuture.completedFuture(null);
    private long presentNanos;
    private long absentNanos;
    private boolean mayBeFenced;

    private Drill(World world, SimulatedMember origin) {
        this.world = world;
        this.origin = origin;
        this.presentNanos = world.timeline().nanos();
    }

    static boolean isPossible(SimulatedMember origin) {
        return origin.data().record().isBound() && origin.data().hasCaughtUp(origin.history());
    }

    static Drill begin(World world, SimulatedMember origin, int size, int options) {
        Drill drill = new Drill(world, origin);
        for (long machine = FIRST_MACHINE; machine <= FIRST_MACHINE + SIZE_MAX; machine++) {
            for (SimulatedMember member : world.members()) {
                world.network().cut(machine, member.id());
                world.network().cut(member.id(), machine);
            }
        }
        drill.machines.put((long) FIRST_MACHINE, UncheckedMachine.withCopy(world, FIRST_MACHINE, origin.data(), false));
        drill.plan(Math.min(size, SIZE_MAX), options);
        drill.start(FIRST_MACHINE, List.of(), true);
        drill.tick();
        return drill;
    }

    private void plan(int size, int options) {
        List<String> urls = World.info(FIRST_MACHINE).peerUrls();
        change(FIRST_MACHINE, new MemberChange.Move(origin.id(), urls), member -> member.members().stream()
                .allMatch(each -> each.peerUrls().equals(urls)));
        long last = FIRST_MACHINE + size - 1L;
        for (long id = FIRST_MACHINE + 1; id <= last; id++) {
            add(FIRST_MACHINE, id);
        }
        if ((options & REPLACES_FIRST) != 0 && size > 1) {
            change(last, new MemberChange.Remove(origin.id()), member -> !member.voters()
                    .contains(origin.id()));
            then(() -> machine(FIRST_MACHINE).kill());
        }
        if ((options & FORCES_AGAIN) != 0) {
            then(() -> {
                machines.values().forEach(UncheckedMachine::kill);
                start(last, List.of(), true);
            });
            add(last, last + 1);
        }
        if ((options & RESTARTS) != 0) {
            then(() -> running().forEach(number -> start(number, List.of(), false)));
        }
        then(() -> world.tell("the drill is complete, on the machines " + running()));
    }

    private void add(long via, long id) {
        MemberInfo nameless = new MemberInfo(id, "", World.info(id).peerUrls(), List.of());
        change(via, new MemberChange.Add(nameless), member -> member.members().contains(nameless));
        then(() -> {
            machines.put(id, UncheckedMachine.empty(world, id, origin.data().directory()));
            start(id, machine(via).member().orElseThrow().members(), false);
        });
        // It must know that its history was forced, or it could not be told from a second bootstrap.
        steps.add(() -> machine(id)
                .member()
                .filter(member -> member.voters().contains(id)
                        && (world.founders().size() == 1 || !member.leftBehind().isEmpty()))
                .isPresent());
    }

    private void change(long via, MemberChange change, Predicate<Member> done) {
        steps.add(() -> machine(via)
                .member()
                .filter(member -> {
                    if (!done.test(member) && request.isDone()) {
                        request = MemberProbe.change(member, change);
                    }
                    return done.test(member) && request.isDone();
                })
                .isPresent());
    }

    private void then(Runnable step) {
        steps.add(() -> {
            step.run();
            return true;
        });
    }

    /// @param met the members that a new one is told of
    private void start(long number, List<MemberInfo> met, boolean forced) {
        MemberInfo urls = World.info(number);
        long id = number == FIRST_MACHINE ? origin.id() : number;
        MemberInfo self = new MemberInfo(id, urls.name(), urls.peerUrls(), urls.clientUrls());
        MemberSettings usual = origin.settings(World.info(origin.id()), forced);
        Membership membership = new Membership(
                usual.membership().clusterId(), self, met.isEmpty() ? List.of(self) : met, world.founders());
        machine(number)
                .start(
                        new MemberSettings(
                                membership, usual.data(), usual.raft(), usual.peerPort(), forced, usual.clock()),
                        number);
    }

    private UncheckedMachine machine(long number) {
        return Objects.requireNonNull(machines.get(number));
    }

    private List<Long> running() {
        return machines.keySet().stream()
                .filter(number -> machine(number).member().isPresent())
                .toList();
    }

    private void tick() {
        if (!steps.isEmpty() && steps.getFirst().getAsBoolean()) {
            var _ = steps.removeFirst();
        }
        observeOrigin();
        for (SimulatedMember member : world.members()) {
            if (member.data().files().wasFenced() && fenced.add(member.id())) {
                String event = "a copy of member " + origin.id() + " has fenced member " + member.id();
                world.tell(event);
                if (!mayBeFenced) {
                    world.found(event);
                }
            }
        }
        world.timeline().after(STEP_NANOS, this::tick);
    }

    private void observeOrigin() {
        long now = world.timeline().nanos();
        boolean present = world.members().stream()
                .filter(member -> member.isRunning() && member != origin)
                .allMatch(member -> member.member().wasRemoved(origin.id())
                        || (origin.isRunning() && world.network().connects(origin.id(), member.id())));
        if (!present) {
            absentNanos = now;
        } else if (now - absentNanos > RETURN_NANOS) {
            presentNanos = now;
        }
        mayBeFenced |= now - presentNanos > RESTART_NANOS;
    }

    /// Call when all faults have ended. The copy must be fenced, and reported unless its origin was removed.
    void awaitEnd() {
        long limit = world.timeline().nanos() + END_NANOS;
        while (!hasEnded()) {
            if (world.timeline().nanos() > limit) {
                throw new Violation(
                        "the copy of member " + origin.id() + " is not the only fenced side, or not reported");
            }
            world.runUntil(world.timeline().nanos() + STEP_NANOS);
            world.check();
        }
    }

    // The copy of a single member has left nobody behind, so it calls nobody.
    private boolean hasEnded() {
        List<Member> copy = machines.values().stream()
                .flatMap(machine -> machine.member().stream())
                .toList();
        boolean reported = origin.history().isRemoved(origin.id())
                || world.members().stream()
                        .anyMatch(member -> member.isRunning()
                                && member.member().conditions().current().stream()
                                        .anyMatch(found -> found.check().equals("copy")));
        return world.members().stream().noneMatch(member -> member.isRunning() && Splits.hasFence(member))
                && (world.founders().size() == 1
                        || (reported
                                && copy.stream()
                                        .anyMatch(member -> member.divergence().isFenced())));
    }
}
