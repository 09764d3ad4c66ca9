package io.muster.keyspace.server.simulation;

import io.muster.consensus.FrameProbe;
import io.muster.consensus.Promise;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.MemberProbe;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.SimulatedNetwork;
import io.muster.storage.Retention;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// A cluster in a world of its own: time, network, disks and chance follow from a seed. After each event it
/// is compared with what must always hold.
final class World {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    private final Timeline timeline;
    private final int site;
    private final long seed;
    private final Story story;
    private final SimulatedNetwork network;
    private final Histories histories = new Histories(this);
    private final Map<Long, SimulatedMember> members = new TreeMap<>();
    private final List<Long> founders = new ArrayList<>();
    private final Clients clients;
    private final V3Clients v3;
    private final Clones clones = new Clones(this);
    private final AddressChanges addresses = new AddressChanges(this);
    private final Coverage coverage;
    private MemberSizes sizes = MemberSizes.TINY;
    private Optional<SimulatedBackups> backups = Optional.empty();
    // Shared by all sites, because a lost one is no longer checked.
    private final List<String> found;

    /// @param size the number of initial members; 0 if machines find them
    World(long seed, int size, Story story) {
        this(seed, size, story, 0, null);
        var _ = histories.of(Origin.EMPTY);
    }

    private World(long seed, int size, Story story, int site, @Nullable World sibling) {
        this.seed = seed;
        this.story = story;
        this.site = site;
        this.timeline = sibling == null ? new Timeline() : sibling.timeline;
        this.v3 = sibling == null ? new V3Clients(this) : sibling.v3;
        this.found = sibling == null ? new ArrayList<>() : sibling.found;
        this.coverage = sibling == null ? new Coverage() : sibling.coverage;
        this.network = new SimulatedNetwork(timeline, random(0), new FrameObserver());
        this.clients = new Clients(this);
        List<MemberInfo> all = new ArrayList<>();
        for (long id = 1; id <= size; id++) {
            all.add(info(id));
            founders.add(id);
        }
        all.forEach(each -> members.put(each.id(), new SimulatedMember(this, each, all, random(each.id()))));
    }

    /// The same initial members on empty machines in another network. Both worlds have the same backup target.
    World newSite(int number) {
        World other = new World(seed * 31 + number, founders.size(), story, number, this);
        other.sizes = sizes;
        other.backups = backups;
        backups.ifPresent(shared -> shared.tree().add(other));
        if (!clients.trustsClocks()) {
            other.clients.trustNoClock();
        }
        return other;
    }

    /// A new site with images of the initial members' disks, all from this instant.
    World copySite(int number) {
        members().forEach(SimulatedMember::announceEntries);
        World other = newSite(number);
        UnaryOperator<SimulatedHistory> copies = other.histories.copyFrom(histories);
        for (SimulatedMember member : other.members()) {
            MemberData original = Objects.requireNonNull(member(member.id())).data();
            member.rollBack(new SimulatedMember.Image(member, new MemberData(original, member.data(), copies)));
        }
        return other;
    }

    /// 0 for the world in which a schedule begins.
    int site() {
        return site;
    }

    /// The correct time.
    Instant now() {
        return BEGIN.plusNanos(timeline.nanos());
    }

    Optional<SimulatedBackups> backups() {
        return backups;
    }

    Retention retention() {
        return backups.isPresent() ? Retention.DEFAULT.withBackup() : Retention.DEFAULT;
    }

    /// Lets all members that start later back up.
    void useBackups(SimulatedBackups target) {
        backups = Optional.of(target);
    }

    /// Another source of chance for each part of the world, so that they do not depend on each other.
    RandomGenerator random(long part) {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(seed * 1_000_003 + part);
    }

    Timeline timeline() {
        return timeline;
    }

    SimulatedNetwork network() {
        return network;
    }

    Histories histories() {
        return histories;
    }

    /// The initial members.
    List<Long> founders() {
        return founders;
    }

    Clients clients() {
        return clients;
    }

    V3Clients v3() {
        return v3;
    }

    AddressChanges addresses() {
        return addresses;
    }

    Coverage coverage() {
        return coverage;
    }

    Clones clones() {
        return clones;
    }

    Collection<SimulatedMember> members() {
        return members.values();
    }

    @Nullable
    SimulatedMember member(long id) {
        return members.get(id);
    }

    /// The leader with the highest term.
    Optional<SimulatedMember> leader() {
        return members().stream()
                .filter(SimulatedMember::isLeader)
                .max(Comparator.comparingLong(member -> member.member().status().term()));
    }

    MemberSizes sizes() {
        return sizes;
    }

    /// Sets the sizes for all later starts.
    void useSizes(MemberSizes others) {
        sizes = others;
    }

    /// A machine for a member that joins.
    ///
    /// @param met the members that it is told of
    SimulatedMember join(MemberInfo joining, List<MemberInfo> met) {
        List<MemberInfo> all = new ArrayList<>(met);
        if (all.stream().noneMatch(each -> each.id() == joining.id())) {
            all.add(joining);
        }
        SimulatedMember joined = new SimulatedMember(this, joining, all, random(joining.id()));
        members.put(joining.id(), joined);
        return joined;
    }

    /// The member that a machine begins on an empty disk.
    SimulatedMember install(SimulatedMachine machine, Membership membership) {
        SimulatedMember earlier = members.get(membership.self().id());
        if (earlier != null) {
            earlier.reinstall(machine, membership);
            return earlier;
        }
        var member = new SimulatedMember(
                this, membership, machine, random(membership.self().id()));
        members.put(member.id(), member);
        story.abbreviate(
                member.id(), machine.name() + "/" + member.info().hexId().substring(0, 4));
        return member;
    }

    /// The member on a machine; null if there is none.
    @Nullable
    SimulatedMember onMachine(long machine) {
        SimulatedMember found = null;
        for (SimulatedMember member : members.values()) {
            // A machine may have held another member before.
            if (member.machine() == machine && (found == null || member.isUp())) {
                found = member;
            }
        }
        return found;
    }

    static MemberInfo info(long id) {
        return new MemberInfo(id, "m" + id, List.of("http://m" + id + ":2380"), List.of("http://m" + id + ":2379"));
    }

    boolean hasLog(long member) {
        SimulatedMember known = members.get(member);
        return known != null && known.hasLog();
    }

    private final class FrameObserver implements SimulatedNetwork.Observer {
        @Override
        public void sends(long from, ByteBuffer frame) {
            promised(from, frame);
        }

        @Override
        public void accepts(long from, long to, ByteBuffer frame) {
            clones.check(from, to, frame);
        }

        @Override
        public void reordered(long from, long to) {
            found("member " + to + " gets the frames of member " + from + " out of order");
        }
    }

    private void promised(long machine, ByteBuffer frame) {
        SimulatedMember promising = onMachine(machine);
        Promise promise = Promise.in(frame);
        if (promising != null && promise != null) {
            promising.promised(promise);
        }
        if (promising != null && promising.isRunning() && FrameProbe.isPreVoteRequest(frame)) {
            promising.data().record().asksForPreVotes(MemberProbe.logOf(promising.member()));
        }
    }

    /// Lets time pass. Each member is checked after each of its tasks.
    void runUntil(long nanos) {
        while (timeline.runNext(nanos)) {
            // The next event.
        }
    }

    /// Adds a line to the story.
    void tell(String line) {
        story.add(timeline.nanos(), site == 0 ? line : "site " + site + ": " + line);
    }

    /// Notes what must not be, where it cannot be thrown.
    void found(String what) {
        found.add(what);
    }

    /// Compares what clients have seen.
    ///
    /// @throws Violation when something is wrong
    void check() {
        if (!found.isEmpty()) {
            throw new Violation(found.getFirst());
        }
        clients.check();
        var _ = v3.now();
    }
}
