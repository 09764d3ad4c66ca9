package io.muster.consensus;

import static io.muster.consensus.BenchNode.MODELS;
import static io.muster.consensus.BenchNode.SECOND;
import static io.muster.consensus.BenchNode.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.VoteResponse;
import io.muster.member.Elections;
import io.muster.storage.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member is asked for its vote by two others in the same term, with a loss of power in between.
class ForgottenVoteTest {
    private static final RandomGenerator KEEPS_NOTHING = () -> 0;

    @TempDir
    private Path root;

    private final Elections elections = new Elections();
    private final SimulatedDisk disk = new SimulatedDisk(vote -> elections.voted(1, vote));

    @Test
    void onlyTheFirstGetsIt() throws Exception {
        assertEquals(true, givesVote(SECOND, false));
        disk.crash(KEEPS_NOTHING);
        assertEquals(false, givesVote(THIRD, false));
        elections.check();
    }

    /// A fault put in on purpose, to see that [Elections] notices it.
    @Test
    void aSecondVoteInATermIsNoticed() throws Exception {
        assertEquals(true, givesVote(SECOND, true));
        disk.crash(KEEPS_NOTHING);
        // A power loss leaves no record of a clean stop.
        Files.delete(root.resolve("member/wal-end"));
        assertEquals(true, givesVote(THIRD, true));
        assertThrows(AssertionError.class, elections::check);
    }

    /// @param forgetful whether the disk only says that it has put down the vote
    private boolean givesVote(RaftEndpoint candidate, boolean forgetful) throws IOException, InterruptedException {
        try (ScriptedMember member = ScriptedMember.start(root, ScriptedMember.quiet(10_000), disk)) {
            if (forgetful) {
                disk.lie();
            }
            member.receive(MODELS.createVoteRequestBuilder()
                    .setGroupId(MessageKind.GROUP)
                    .setSender(candidate)
                    .setTerm(3)
                    .setLastLogTerm(0)
                    .setLastLogIndex(0)
                    .setSticky(false)
                    .build());
            return member.awaitSent(VoteResponse.class, _ -> true).isGranted();
        }
    }
}
