package io.muster.keyspace.server.simulation;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.server.simulation.Move.Kind;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.Member;
import io.muster.member.cluster.JoinOffer;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.Candidate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Machines with `--join auto` that wait for a place, and the checks of a cluster that heals itself.
final class SpareMachines {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long HEALING_NANOS_MAX = TimeUnit.MINUTES.toNanos(4);
    private static final int REPLACE_AFTER_MILLIS = 4_000;
    // A member can still apply what was sent before it fell silent.
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final World world;
    private final RandomGenerator random;
    private final Set<Long> lost = new HashSet<>();
    private final Map<Long, Long> applied = new HashMap<>();
    // By member: when it last made progress while the network was whole.
    private final Map<Long, Long> lastWell = new HashMap<>();
    // By newcomer.
    private final Map<Long, Long> predecessors = new TreeMap<>();
    private long nextId;
    private int booted;
    private int waiting;
    private int starting;
    private boolean cut;
    private boolean ended;

    SpareMachines(World world) {
        this.world = world;
        this.random = world.random(-1);
        this.nextId = world.founders().size() + 1L;
    }

    /// Lost machines, slow reboots and partitions, with spare machines that compete for the places.
    static List<Move> moves(RandomGenerator random, int founders, int millis) {
        List<Move> moves = new ArrayList<>();
        int spares = 2 + random.nextInt(3);
        long together = 2_000L + random.nextInt(millis);
        for (int i = 0; i < spares; i++) {
            long at = random.nextBoolean() ? together : 2_000L + random.nextInt(millis);
            moves.add(
                    Move.of(at, Kind.SPARE, REPLACE_AFTER_MILLIS, random.nextInt(random.nextBoolean() ? 100 : 5_000)));
        }
        long outage = 3_000L + random.nextInt(millis);
        for (int i = 2 + random.nextInt(5); i > 0; i--) {
            long at = random.nextBoolean() ? outage : 3_000L + random.nextInt(millis);
            long until = at + 500 + random.nextInt(3 * REPLACE_AFTER_MILLIS);
            int one = 1 + random.nextInt(random.nextBoolean() ? founders : founders + spares);
            switch (random.nextInt(5)) {
                case 0, 1 -> moves.add(Move.of(at, Kind.DESTROY, one));
                case 2 -> moves.addAll(List.of(Move.of(at, Kind.POWER, one), Move.of(until, Kind.START, one)));
                case 3 -> moves.add(Move.of(at, Kind.PAUSE, one, (int) (until - at)));
                default -> {
                    int companion = random.nextBoolean() ? one : 1 + random.nextInt(founders);
                    for (int id = 1; id <= founders + spares; id++) {
                        for (int separated : id == one || id == companion ? new int[0] : new int[] {one, companion}) {
                            moves.add(Move.of(at, Kind.CUT, separated, id));
                            moves.add(Move.of(at, Kind.CUT, id, separated));
                        }
                    }
                    moves.add(Move.of(until, Kind.HEAL));
                }
            }
        }
        return moves;
    }

    void boot(int replaceAfterMillis, int startMillis) {
        if (booted++ == 0) {
            watch();
        }
        waiting++;
        String name = "spare" + booted;
        var candidate = new Candidate(name, List.of("http://" + name + ":2380"));
        ask(new Applicant(candidate, replaceAfterMillis, 0, 0), TimeUnit.MILLISECONDS.toNanos(startMillis));
    }

    /// Ends a machine until the recovery, unless the quorum could end with it.
    boolean destroy(SimulatedMember member) {
        Set<Long> after = new HashSet<>(lost);
        after.add(member.id());
        // A removal that has passed its check may still be on its way.
        Set<Long> voters = new HashSet<>(history().voters());
        voters.removeIf(id -> !lost.contains(id) && (history().isRemoved(id) || predecessors.containsValue(id)));
        voters.stream().filter(this::needsQuorumToCount).forEach(after::add);
        long dead = after.stream().filter(id -> !history().isRemoved(id)).count();
        if (2 * dead >= voters.size() || !isRaised()) {
            return false;
        }
        lost.add(member.id());
        member.losePower();
        return true;
    }

    // A voter that has missed the first election or the first batch counts only once the others have committed a write.
    private boolean needsQuorumToCount(long id) {
        SimulatedMember voter = world.member(id);
        return voter == null
                || !voter.data().holds(history())
                || voter.data().record().missedFirstBatch();
    }

    boolean isLost(long id) {
        return lost.contains(id);
    }

    void networkIsCut(boolean isCut) {
        cut = isCut;
    }

    /// Waits until every lost machine is replaced, with as many further spare machines as that takes.
    void awaitHealing() {
        if (booted == 0) {
            return;
        }
        world.tell("all faults end, but the lost machines stay away");
        world.network().heal();
        long limit = world.timeline().nanos() + HEALING_NANOS_MAX;
        while (!isWhole()) {
            if (world.timeline().nanos() > limit) {
                throw new Violation(
                        "the cluster has not healed: voters " + history().voters() + ", lost " + lost + ", "
                                + image().cluster().plan());
            }
            List.copyOf(world.members()).stream()
                    .filter(member -> !lost.contains(member.id()) && !member.hasLeft())
                    .forEach(SimulatedMember::start);
            if (waiting == 0) {
                boot(REPLACE_AFTER_MILLIS, 0);
            }
            world.runUntil(world.timeline().nanos() + POLL_NANOS);
        }
        ended = true;
        world.check();
    }

    private boolean isWhole() {
        Set<Long> voters = history().voters();
        Set<Long> listed = new HashSet<>(image().members().present().keySet());
        // A lost newcomer has no vote. Only the next join removes it, and none is needed if its predecessor is back.
        long newcomer = image().cluster().plan().newcomer();
        if (lost.contains(newcomer)) {
            listed.remove(newcomer);
        }
        return voters.size() == world.founders().size()
                && voters.equals(listed)
                && voters.stream().noneMatch(lost::contains)
                && starting == 0;
    }

    private void ask(Applicant applicant, long startNanos) {
        if (ended) {
            return;
        }
        List<SimulatedMember> running =
                world.members().stream().filter(SimulatedMember::isRunning).toList();
        List<SimulatedMember> leaders =
                running.stream().filter(SimulatedMember::isLeader).toList();
        List<SimulatedMember> choice = leaders.isEmpty() || random.nextInt(4) == 0 ? running : leaders;
        CompletableFuture<Boolean> admitted = choice.isEmpty() || !isRaised()
                ? CompletableFuture.completedFuture(false)
                : request(choice.get(random.nextInt(choice.size())), applicant, startNanos);
        // The member may die with the request.
        world.timeline().after(TimeUnit.SECONDS.toNanos(20), () -> admitted.complete(false));
        var _ = admitted.thenAccept(done -> {
            if (!done) {
                world.timeline().after(POLL_NANOS, () -> ask(applicant, startNanos));
            }
        });
    }

    private CompletableFuture<Boolean> request(SimulatedMember via, Applicant applicant, long startNanos) {
        Member member = via.member();
        var admitted = new CompletableFuture<Boolean>();
        var _ = member.keyspace().barrier().thenAccept(failure -> world.timeline()
                .after(0, () -> {
                    if (!ended
                            && failure.isEmpty()
                            && via.isRunning()
                            && via.member().equals(member)
                            && member.joinRules().place(applicant)
                                    instanceof JoinOffer.Open(Admission offered, long _)) {
                        admit(member, applicant, offered, startNanos, admitted);
                    } else {
                        admitted.complete(false);
                    }
                }));
        return admitted;
    }

    private void admit(
            Member via, Applicant applicant, Admission offered, long startNanos, CompletableFuture<Boolean> admitted) {
        long old = offered.replaces();
        long absence = world.timeline().nanos() - lastWell.getOrDefault(old, 0L);
        if (old != 0 && absence + SLACK_NANOS < TimeUnit.MILLISECONDS.toNanos(applicant.replaceAfterMillis())) {
            throw new Violation("member " + old + " is to be replaced, but worked " + absence / 1_000_000 + " ms ago");
        }
        // Moves name members by small numbers.
        long id = nextId++;
        Candidate candidate = applicant.candidate();
        var joining = new MemberInfo(
                id, candidate.name(), candidate.peerUrls(), World.info(id).clientUrls());
        var admission = new Admission(
                new MemberInfo(id, "", candidate.peerUrls(), List.of()),
                old,
                offered.previous(),
                offered.heldBack(),
                offered.abandons(),
                offered.grows(),
                offered.initialSize());
        predecessors.put(id, old);
        var _ = via.admit(admission).thenAccept(outcome -> {
            boolean done = outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE;
            if (admitted.complete(done) && done) {
                world.tell(candidate.name() + " is added as member " + id + ", in place of " + old);
                List<MemberInfo> met = via.members();
                waiting--;
                starting++;
                world.timeline().after(startNanos, () -> {
                    starting--;
                    world.join(joining, met).start();
                });
            }
        });
    }

    private void watch() {
        for (SimulatedMember member : world.members()) {
            Long before = applied.put(member.id(), member.applied());
            if (!cut && before != null && before > 0 && member.applied() > before) {
                lastWell.put(member.id(), world.timeline().nanos());
            }
        }
        if (history().voters().size() > world.founders().size()) {
            throw new Violation("the voters " + history().voters() + " exceed the target size");
        }
        for (long removed : image().members().removed()) {
            boolean succeeded = predecessors.entrySet().stream()
                    .anyMatch(entry -> entry.getValue() == removed && world.hasLog(entry.getKey()));
            if (world.founders().contains(removed) && !succeeded) {
                throw new Violation("member " + removed + " was removed before a successor had the log");
            }
        }
        if (!ended) {
            world.timeline().after(POLL_NANOS / 10, this::watch);
        }
    }

    private boolean isRaised() {
        return Feature.MEMBER_PLAN.isIn(image().cluster().version());
    }

    private SimulatedHistory history() {
        return world.histories().all().getFirst();
    }

    private StoreImage image() {
        return history().log().image();
    }
}
