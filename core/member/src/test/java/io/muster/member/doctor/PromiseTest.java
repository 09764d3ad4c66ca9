package io.muster.member.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.quorum.TestVoters;
import io.muster.keyspace.quorum.Weakness;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.reboot.Reboots;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.cluster.Healing;
import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.member.cluster.JoinRules;
import io.muster.member.health.Divergence;
import io.muster.member.peer.CallingPeer;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Resilience;
import io.muster.member.peer.Vitals;
import io.muster.member.voters.Observation;
import io.muster.member.voters.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Clusters that work now, but would not survive the loss of a machine, or not replace it.
class PromiseTest {
    private static final long CLUSTER = 0xc1;

    private static final class Server {
        final long id;
        String name;
        String peerUrl;
        String clientUrl;
        boolean learner;
        boolean earlierRelease;
        boolean counts = true;
        boolean heals;
        boolean staysOut;
        long leader = 1;
        List<String> machine = List.of();
        List<Long> voters;
        List<Long> connected;
        List<Problem> conditions = List.of();

        Server(long id, List<Long> voters) {
            this.id = id;
            this.name = "m" + id;
            this.peerUrl = "http://m" + id + ":2380";
            this.clientUrl = "http://m" + id + ":2379";
            this.voters = voters;
            this.connected = voters;
        }

        MemberInfo info() {
            return new MemberInfo(id, name, List.of(peerUrl), List.of(clientUrl), learner);
        }

        Observed observed() {
            var vitals = new Vitals(
                    0,
                    connected,
                    List.of(),
                    List.of(),
                    List.of(),
                    false,
                    5,
                    false,
                    false,
                    0,
                    0,
                    List.of(),
                    Map.of(),
                    List.of(),
                    false,
                    0,
                    conditions,
                    List.of(),
                    earlierRelease ? null : new Resilience(machine, counts, leader, voters, heals, staysOut, null),
                    null);
            return new Observed(info(), true, CallingPeer.UNKNOWN, new MemberFigures("1", 9, 1, 1, "", vitals), 0, 0);
        }
    }

    private static final class Setting {
        final List<Long> voters;
        final List<Server> servers = new ArrayList<>();
        boolean heals = true;
        Duration replaceAfter = Duration.ofMinutes(10);
        Rehearsal rehearsal = names(1, 2, 3);
        int version = ClusterRecord.LATEST_VERSION;
        MemberPlan plan = MemberPlan.NONE;
        Reboots reboots = Reboots.NONE;
        List<Weakness> stops = List.of();

        Setting(int size) {
            voters = LongStream.rangeClosed(1, size).boxed().toList();
            voters.forEach(_ -> add());
        }

        Server add() {
            servers.add(new Server(servers.size() + 1, voters));
            return servers.getLast();
        }

        Server server(int id) {
            return servers.get(id - 1);
        }

        void onOneMachine(int... ids) {
            for (int id : ids) {
                server(id).machine = List.of("own " + id, "shared");
            }
        }

        Examination examine() {
            var rules = new JoinRules(
                    CLUSTER,
                    1,
                    ClusterRecord.INITIAL.withSupported(Map.of(1L, version)).withPlan(plan),
                    ClusterMembers.of(servers.stream().map(Server::info).toList(), List.of()),
                    voters.size(),
                    Set.copyOf(voters),
                    Map.of(),
                    Duration.ZERO,
                    reboots);
            var healing = new Healing("the list", replaceAfter, CompletableFuture::new, Optional.empty());
            List<Observed> members = servers.stream().map(Server::observed).toList();
            Set<Long> ids = Set.copyOf(voters);
            return new Examination(
                    true,
                    9,
                    Divergence.NONE,
                    ids,
                    members,
                    new Observation(members, ids, ids, Set.of(), ids.size(), 9)
                            .judge()
                            .with(stops),
                    null,
                    List.of(),
                    heals ? new HealingChecks.Trial(healing, rehearsal, rules) : null);
        }
    }

    @Test
    void threeHealthyMembersGetThePromiseAndOneGetsANote() {
        assertTrue(new Setting(3).examine().givesPromise());
        assertEquals("", findings(3, cluster -> cluster.heals = false));

        Examination alone = new Setting(1).examine();
        assertEquals(List.of(), alone.findings());
        assertEquals("fault-tolerance", alone.notes().getFirst().check());
        assertFalse(alone.givesPromise());
        assertFalse(new Setting(2).examine().notes().isEmpty());
    }

    @Test
    void theSurvivorsMustBeAbleToElectALeader() {
        assertEquals("peer-link 2", findings(3, cluster -> cluster.server(2).connected = List.of(1L)));
        assertEquals("standing 2", findings(3, cluster -> cluster.server(2).counts = false));
        assertEquals("standing 2", findings(3, cluster -> cluster.server(2).leader = 0));
        assertEquals("voters 2", findings(3, cluster -> cluster.server(2).voters = List.of(1L, 2L)));
        assertEquals("voters 5", findings(5, cluster -> cluster.servers.removeLast()));
        assertEquals("incomplete 2", findings(3, cluster -> cluster.server(2).earlierRelease = true));
    }

    @Test
    void aStopInProgressIsAProblemOnlyIfTheQuorumCannotBearAnother() {
        List<Weakness> repair = List.of(TestVoters.weak(2, Weakness.Kind.STOPPING));

        assertEquals("standing 2", findings(3, cluster -> cluster.stops = repair));
        assertEquals("", findings(5, cluster -> cluster.stops = repair));
    }

    @Test
    void allMembersOrNoneMustStayOutAfterARestore() {
        assertEquals("", findings(3, cluster -> cluster.servers.forEach(each -> each.staysOut = true)));
        assertEquals("restore-setting", findings(3, cluster -> cluster.server(2).staysOut = true));
        assertTrue(findings(3, cluster -> {
                    cluster.servers.forEach(each -> each.staysOut = true);
                    cluster.server(2).earlierRelease = true;
                })
                .contains("restore-setting"));
    }

    @Test
    void noMachineMayHoldSoManyVotersThatTheRestAreNoQuorum() {
        assertEquals("shared-machine 2", findings(3, cluster -> cluster.onOneMachine(2, 3)));
        assertEquals("", findings(5, cluster -> cluster.onOneMachine(2, 3)));
        assertEquals("shared-machine 2", findings(5, cluster -> cluster.onOneMachine(2, 3, 5)));
    }

    @Test
    void aNewMachineMustFindASurvivor() {
        assertEquals("", findings(3, cluster -> cluster.rehearsal = names(1, 3, 9)));
        assertEquals("healing-lookup", findings(3, cluster -> cluster.rehearsal = names(1, 8, 9)));
        assertEquals("healing-lookup", findings(3, cluster -> cluster.rehearsal = names(9)));
        assertEquals("healing-lookup", findings(5, cluster -> {
            cluster.onOneMachine(2, 3);
            cluster.rehearsal = names(2, 3);
        }));
        assertEquals("healing-lookup", findings(3, cluster -> cluster.rehearsal = new Rehearsal.Astray("gone")));
        assertEquals(
                "healing-lookup",
                findings(
                        3,
                        cluster -> cluster.rehearsal =
                                new Rehearsal.Directed(0xc2, names(1, 2, 3).peerUrls())));
    }

    @Test
    void theDiscoveryServiceMustOutlastEveryVoter() {
        assertEquals("healing-lookup", findings(3, cluster -> {
            var service = new Healing.Dependency(
                    "the service", List.of(cluster.server(2).info()));
            cluster.rehearsal = new Rehearsal.Directed(CLUSTER, names(1, 2, 3).peerUrls(), List.of(service));
        }));
    }

    @Test
    void aNewMachineMustReachTheLeaderUnlessAllRunOnLoopback() {
        assertEquals("healing-address", findings(3, cluster -> cluster.server(2).clientUrl = "http://localhost:2379"));
        assertEquals("", findings(3, cluster -> {
            cluster.server(2).clientUrl = "http://localhost:2379";
            cluster.server(2).peerUrl = "http://127.0.0.1:2380";
        }));
    }

    @Test
    void aNewMachineMustBeAdmitted() {
        assertEquals("healing-access", findings(3, cluster -> cluster.rehearsal = new Rehearsal.Rejected("401")));
        assertEquals("healing-version", findings(3, cluster -> cluster.version = 3));
        assertEquals("", findings(3, cluster -> cluster.add().learner = true));
        assertEquals("healing-admission", findings(3, cluster -> {
            cluster.add().learner = true;
            cluster.add().learner = true;
        }));
        assertEquals("voters 4, healing-admission", findings(3, cluster -> {
            cluster.plan = new MemberPlan(3, cluster.add().id, 0, 0);
        }));
    }

    @Test
    void aRebootLockDelaysOnlyAReplacementWithAnotherName() {
        var held = new Reboots(List.of(new Reboots.Slot(RebootLock.ALL, "gone", Set.of())));
        assertEquals("healing-reboot-lock", findings(3, cluster -> cluster.reboots = held));
        assertEquals("", findings(3, cluster -> {
            cluster.reboots = held;
            cluster.replaceAfter = Duration.ZERO;
        }));
    }

    @Test
    void aMachineIdAsANameNeverComesAgain() {
        assertEquals("", findings(3, cluster -> cluster.server(1).name = "ab".repeat(16)));
        assertEquals("healing-name", findings(3, cluster -> {
            cluster.server(1).name = "ab".repeat(16);
            cluster.replaceAfter = Duration.ZERO;
        }));
    }

    @Test
    void aCheckThatCouldNotRunIsNoPass() {
        assertEquals(
                "healing-incomplete", findings(3, cluster -> cluster.rehearsal = new Rehearsal.Unfinished("slow")));
        assertEquals("healing-unchecked", findings(3, cluster -> {
            cluster.heals = false;
            cluster.server(3).heals = true;
        }));
    }

    @Test
    void aMembersWarningDoesNotHideAnothersErrorOfTheSameJob() {
        Setting cluster = new Setting(3);
        cluster.server(1).conditions = List.of(new Problem(false, "job", "", "fails", "wait"));
        cluster.server(3).conditions = List.of(new Problem(true, "job", "", "has died", "restart"));

        assertEquals(
                List.of(new Problem(true, "job", "", "has died (member m1, member m3)", "restart")),
                cluster.examine().findings());
    }

    private static Rehearsal.Directed names(Integer... ids) {
        return new Rehearsal.Directed(
                CLUSTER, Stream.of(ids).map(id -> "http://m" + id + ":2380").toList());
    }

    private static String findings(int size, Consumer<Setting> change) {
        Setting cluster = new Setting(size);
        change.accept(cluster);
        Examination examination = cluster.examine();
        assertEquals(
                examination.findings().stream()
                        .anyMatch(found -> !found.member().isEmpty()),
                examination.isFragile());
        assertEquals(examination.findings().isEmpty(), examination.givesPromise());
        return examination.findings().stream()
                .map(found -> (found.check() + " " + found.member()).strip())
                .collect(Collectors.joining(", "));
    }
}
