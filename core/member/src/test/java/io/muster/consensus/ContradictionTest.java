package io.muster.consensus;

import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static io.muster.consensus.BenchNode.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.muster.consensus.ScriptedLeader.State;
import io.muster.member.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower has three entries of term 1, and two of them are committed; the leader of term 2 has others.
class ContradictionTest {
    private static final ScriptedLeader FIRST_LEADER = new ScriptedLeader(SECOND, 1);
    private static final ScriptedLeader NEXT_LEADER = new ScriptedLeader(THIRD, 2);

    @TempDir
    private Path root;

    @Test
    void aCommittedEntryIsNotTakenBack() throws Exception {
        haltsAt(2, NEXT_LEADER.append(1, 1, 2, entry(2, 2)));
    }

    /// The engine would say that it does not know the entry, and the leader would go further back.
    @Test
    void anEntryThatTheLeaderBuildsOnIsCompared() throws Exception {
        haltsAt(2, NEXT_LEADER.append(2, 2, 2));
    }

    /// A snapshot of this very state, the leader says, so that there is nothing to install.
    @Test
    void aSnapshotIsCompared() throws Exception {
        State other = new State(2, 2, State.of(2, "other", 1).parts());
        haltsAt(2, NEXT_LEADER.part(other, 0));
    }

    @Test
    void anEntryThatHasLeftTheHeapIsCompared() throws Exception {
        try (ScriptedMember follower = ScriptedMember.start(root, 0)) {
            FIRST_LEADER.install(State.of(95, "1", 1), follower);
            follower.receive(FIRST_LEADER.append(95, 1, 96, entry(96, 1)));
            follower.awaitSent(AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == 96);
            assertHalts(51, NEXT_LEADER.append(50, 1, 50, entry(51, 2)), follower);
        }
    }

    /// This leader's entry 2 may be another one, or missing. An acknowledgement would count toward its quorum.
    @Test
    void aCommittedEntryIsNotAcknowledgedBeforeItIsCompared() throws Exception {
        try (ScriptedMember follower = follower()) {
            follower.receive(NEXT_LEADER.append(1, 1, 0));
            var response = follower.awaitSent(AppendEntriesSuccessResponse.class, sent -> sent.getTerm() == 2);
            assertEquals(1, response.getLastLogIndex());
        }
    }

    @Test
    void whatIsNotCommittedGivesWay() throws Exception {
        try (ScriptedMember follower = follower()) {
            follower.receive(NEXT_LEADER.append(2, 1, 3, entry(3, 2)));
            follower.awaitSent(AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == 3);
            assertEquals(List.of(), follower.halts());
        }
    }

    private void haltsAt(long index, RaftMessage contradiction) throws Exception {
        try (ScriptedMember follower = follower()) {
            assertHalts(index, contradiction, follower);
        }
        // whoever starts it again does not make it forget
        try (ScriptedMember follower = ScriptedMember.start(root, 0)) {
            assertHalts(index, contradiction, follower);
        }
    }

    private static void assertHalts(long index, RaftMessage contradiction, ScriptedMember follower) throws IOException {
        follower.receive(contradiction);
        TestCluster.eventually("a halt", () -> !follower.halts().isEmpty());
        String reason = follower.halts().getFirst();
        assertTrue(reason.contains("entry " + index + " "), reason);
    }

    private ScriptedMember follower() throws Exception {
        ScriptedMember follower = ScriptedMember.start(root, 0);
        follower.receive(FIRST_LEADER.append(0, 0, 2, entry(1, 1), entry(2, 1), entry(3, 1)));
        follower.awaitSent(AppendEntriesSuccessResponse.class, answer -> answer.getLastLogIndex() == 3);
        return follower;
    }
}
