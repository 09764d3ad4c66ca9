package io.muster.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.consensus.Group;
import io.muster.consensus.GroupStep;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.consensus.RaftStatus;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The order in which members of a group come to count.
class ReconfigurationTest {
    private static final long LEADER = 9;
    private static final long FIRST = 8;
    private static final long NEXT = 7;

    private final Steps engine = new Steps();
    private final Set<Long> connected = new HashSet<>(Set.of(FIRST));
    private List<MemberInfo> members = List.of(member(LEADER, "leader"), member(FIRST, ""), member(NEXT, ""));
    private final Set<Long> silent = new HashSet<>();
    private ClusterMembers membership = ClusterMembers.NONE;
    private ClusterRecord cluster = atVersion(ClusterRecord.LATEST_VERSION);
    private final Reconfiguration reconfiguration = new Reconfiguration(
            LEADER,
            engine.asEngine(),
            () -> membership,
            () -> members,
            connected::contains,
            silent::contains,
            _ -> false,
            new ProvisionalVoter(() -> membership, () -> cluster, List.of(LEADER, 1L)),
            () -> false,
            () -> {});

    /// Whoever is named is seen by clients, who then may switch off any one of three: the two others must be able to
    /// go on.
    @Test
    void theNextGetsTheLogWhenTheOneBeforeCounts() {
        reconfiguration.tick();
        connected.add(NEXT);
        reconfiguration.tick();
        assertEquals(List.of("ADD_LEARNER 8"), engine.taken);

        members = List.of(member(LEADER, "leader"), member(FIRST, "first"), member(NEXT, ""));
        reconfiguration.tick();
        reconfiguration.tick();
        assertEquals(List.of("ADD_LEARNER 8", "PROMOTE 8", "ADD_LEARNER 7"), engine.taken);
    }

    @Test
    void theNextDoesNotWaitForOneThatHasGoneAway() {
        reconfiguration.tick();
        connected.remove(FIRST);
        connected.add(NEXT);
        reconfiguration.tick();
        assertEquals(List.of("ADD_LEARNER 8", "ADD_LEARNER 7"), engine.taken);

        members = List.of(member(LEADER, "leader"), member(FIRST, ""), member(NEXT, "next"));
        reconfiguration.tick();
        assertEquals(List.of("ADD_LEARNER 8", "ADD_LEARNER 7", "PROMOTE 7"), engine.taken);
    }

    @Test
    void unreachableMembersAreRemovedFirst() {
        engine.group.addAll(List.of(1L, 2L, 3L));
        engine.voters.addAll(engine.group);
        connected.addAll(List.of(1L, 2L));
        silent.add(2L);
        members = List.of(member(LEADER, "leader"));
        membership = ClusterMembers.of(members, List.of(1L, 2L, 3L));

        reconfiguration.tick();
        reconfiguration.tick();
        assertEquals(Set.of(LEADER, 1L), engine.group);
    }

    @Test
    void anUnstartedMemberVotesOnlyBesideAnEvenNumberOfVoters() {
        twoVotersAnd(member(NEXT, ""));
        assertEquals(List.of("ADD_LEARNER 7", "PROMOTE 7"), steps());

        list(List.of(), member(1, "one"), member(NEXT, ""), member(FIRST, "first"));
        assertEquals(List.of("ADD_LEARNER 8", "WITHDRAW 7", "PROMOTE 8"), steps());

        list(List.of(FIRST), member(1, "one"), member(NEXT, ""));
        assertEquals(List.of("REMOVE 8", "ADD_LEARNER 7", "PROMOTE 7"), steps());

        list(List.of(FIRST, 1L), member(NEXT, ""));
        assertEquals(List.of("WITHDRAW 7", "REMOVE 1"), steps());
    }

    @Test
    void aProvisionalVoterStaysWhileTheQuorumNeedsIt() {
        twoVotersAnd(member(NEXT, ""));
        steps();
        connected.remove(1L);

        list(List.of(1L), member(NEXT, ""));
        assertEquals(List.of(), steps());

        list(List.of(1L), member(NEXT, "next"));
        assertEquals(List.of("REMOVE 1"), steps());
    }

    @Test
    void aProvisionalVoterThatLeadsPublishesItsNameInsteadOfWithdrawing() {
        var leader = new Reconfiguration(
                NEXT,
                engine.asEngine(),
                () -> membership,
                () -> members,
                _ -> true,
                _ -> false,
                _ -> false,
                new ProvisionalVoter(() -> membership, () -> cluster, List.of(LEADER, 1L)),
                () -> false,
                () -> {});
        twoVotersAnd(member(NEXT, ""));
        steps();
        engine.taken.clear();

        list(List.of(1L), member(NEXT, ""));
        leader.tick();
        assertEquals(List.of(), engine.taken);

        list(List.of(1L), member(NEXT, "next"));
        leader.tick();
        assertEquals(List.of("REMOVE 1"), engine.taken);
    }

    @Test
    void noLearnerAndNoMemberOfAnOlderClusterVotesEarly() {
        twoVotersAnd(member(NEXT, "").withLearner(true));
        assertEquals(List.of(), steps());

        cluster = atVersion(4);
        twoVotersAnd(member(NEXT, ""));
        assertEquals(List.of(), steps());
    }

    private void twoVotersAnd(MemberInfo added) {
        engine.group.add(1L);
        engine.voters.add(1L);
        connected.add(1L);
        list(List.of(), member(1, "one"), added);
    }

    private void list(List<Long> removed, MemberInfo... others) {
        members = new ArrayList<>(List.of(others));
        members.add(member(LEADER, "leader"));
        membership = ClusterMembers.of(members, removed);
    }

    private List<String> steps() {
        engine.taken.clear();
        for (int i = 0; i < 6; i++) {
            reconfiguration.tick();
        }
        return engine.taken;
    }

    private static ClusterRecord atVersion(int version) {
        return new ClusterRecord(version, ClusterRecord.byId(Map.of()), 0, 0);
    }

    private static MemberInfo member(long id, String name) {
        return new MemberInfo(id, name, List.of("http://127.0.0.1:" + id), List.of());
    }

    /// An engine that leads, and agrees on each step at once.
    private static final class Steps {
        private final List<String> taken = new ArrayList<>();
        private final Set<Long> group = new TreeSet<>(Set.of(LEADER));
        private final Set<Long> voters = new TreeSet<>(Set.of(LEADER));

        RaftEngine asEngine() {
            return (RaftEngine) Proxy.newProxyInstance(
                    RaftEngine.class.getClassLoader(),
                    new Class<?>[] {RaftEngine.class},
                    (_, method, arguments) -> switch (method.getName()) {
                        case "status" -> new RaftStatus(MemberRole.LEADER, 1, taken.size(), LEADER);
                        case "group" -> new Group(Set.copyOf(group), Set.copyOf(voters), taken.size(), false);
                        case "hasCaughtUp" -> true;
                        case "change" -> {
                            change((GroupStep) arguments[0], (Long) arguments[1], (Runnable) arguments[2]);
                            yield null;
                        }
                        default -> throw new UnsupportedOperationException(method.getName());
                    });
        }

        private void change(GroupStep step, long member, Runnable over) {
            taken.add(step + " " + member);
            switch (step) {
                case ADD_LEARNER -> group.add(member);
                case PROMOTE -> voters.add(member);
                case REMOVE, WITHDRAW -> {
                    group.remove(member);
                    voters.remove(member);
                }
            }
            over.run();
        }
    }
}
