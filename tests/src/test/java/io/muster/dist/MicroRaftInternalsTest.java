package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Freezes what Muster uses of MicroRaft's internals, so that the workarounds do not grow into a Raft core of its own.
/// The lists may shrink. Before extending one, read `docs/develop/decisions/0001-raft-engine.md`.
class MicroRaftInternalsTest {
    private static final String FROZEN = "the use of MicroRaft's internals is frozen; see decision 1";
    private static final String INTERNALS = "io.microraft.impl";
    private static final JavaClasses CLASSES = Reactor.mainClasses("io.muster.consensus");

    @Test
    void onlyTwoClassesUseInternals() {
        assertEquals(
                words("EngineNode EngineStateMachine"),
                sorted(CLASSES.stream()
                        .filter(type -> internalTypes(type).findAny().isPresent())
                        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))),
                FROZEN);
        assertEquals(
                words("InternalCommitAware"),
                sorted(internalTypes(CLASSES.get("io.muster.consensus.EngineStateMachine"))),
                FROZEN);
    }

    @Test
    void engineNodeHasNoFurtherMethods() {
        assertEquals(
                words("""
                        canSendAfter/1 commit/1 commitIndex/0 dropUncommitted/1 endsElection/1 entriesKept/1 follow/1
                        handle/1 hasEntry/1 hasThirdMember/0 heartbeatReceived/2 install/1 isCandidate/0
                        isHandingOver/0 isLeader/0 isOneOfTwo/0 isTerminated/0 isVoter/0
                        lastApplied/0 lastIndex/0 lastResponse/1 lastTerm/0 leader/0 leaderHeartbeatReceived/1
                        matchIndex/1 metaAt/1 models/0 node/0 operation/1 otherVoters/0 progress/1 resumeAfter/2
                        role/0 runPreVote/0 self/0 sendFromTheBeginning/1 setSnapshot/2 snapshot/0 snapshotIndex/0
                        status/1 term/0 termOf/1 truncateFrom/1 vote/0
                        """),
                sorted(CLASSES.get("io.muster.consensus.EngineNode").getMethods().stream()
                        .filter(method -> !method.getModifiers().contains(JavaModifier.PRIVATE))
                        .map(MicroRaftInternalsTest::nameAndArity)),
                FROZEN);
    }

    @Test
    void noFurtherInternalsAreAccessed() {
        assertEquals(
                words("""
                        FollowerState.matchIndex FollowerState.nextIndex FollowerState.resetRequestBackoff
                        FollowerState.responseReceived FollowerState.responseTimestamp
                        LeaderState.getFollowerStateOrNull RaftGroupMembersState.getMembers
                        RaftGroupMembersState.getVotingMembers RaftGroupMembersState.populate RaftLog.containsLogEntry
                        RaftLog.flush RaftLog.getLogEntry RaftLog.getMaxLogEntryCountToKeepAfterSnapshot
                        RaftLog.lastLogOrSnapshotEntry RaftLog.lastLogOrSnapshotIndex RaftLog.setSnapshot
                        RaftLog.snapshotEntry RaftLog.snapshotIndex RaftLog.truncateEntriesFrom
                        RaftNodeImpl.applyLogEntries RaftNodeImpl.getCommittedMembers RaftNodeImpl.getEffectiveMembers
                        RaftNodeImpl.getLocalEndpoint RaftNodeImpl.getModelFactory RaftNodeImpl.getStatus
                        RaftNodeImpl.getTerm RaftNodeImpl.handle RaftNodeImpl.installSnapshot
                        RaftNodeImpl.leader
                        RaftNodeImpl.leaderHeartbeatReceived RaftNodeImpl.revertGroupMembers RaftNodeImpl.runPreVote
                        RaftNodeImpl.sendAppendEntriesRequest RaftNodeImpl.setStatus RaftNodeImpl.state
                        RaftNodeImpl.toFollower RaftState.commitIndex RaftState.committedGroupMembers
                        RaftState.isVotingMember RaftState.lastApplied RaftState.leader RaftState.leaderState
                        RaftState.leadershipTransferState RaftState.log
                        RaftState.remoteMembers RaftState.remoteVotingMembers RaftState.role RaftState.term
                        RaftState.votedEndpoint RaftTermState.getLeaderEndpoint RaftTermState.getTerm
                        """),
                sorted(CLASSES.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> isInternal(access.getTargetOwner()))
                        .map(access -> access.getTargetOwner().getSimpleName() + "." + access.getName())),
                FROZEN);
    }

    private static Stream<String> internalTypes(JavaClass user) {
        return user.getDirectDependenciesFromSelf().stream()
                .map(dependency -> dependency.getTargetClass())
                .filter(MicroRaftInternalsTest::isInternal)
                .map(JavaClass::getSimpleName);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getPackageName().startsWith(INTERNALS);
    }

    private static String nameAndArity(JavaCodeUnit method) {
        return method.getName() + "/" + method.getParameters().size();
    }

    private static Set<String> words(String text) {
        return sorted(Stream.of(text.strip().split("\\s+", -1)));
    }

    private static Set<String> sorted(Stream<String> names) {
        return names.collect(Collectors.toCollection(TreeSet::new));
    }
}
