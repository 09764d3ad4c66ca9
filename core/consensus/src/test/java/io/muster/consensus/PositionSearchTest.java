package io.muster.consensus;

import static io.muster.consensus.BenchNode.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.muster.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// A new leader searches a follower's log. Both logs begin after a snapshot, and each node is member 2 to the other.
class PositionSearchTest {
    private static final long SNAPSHOT = 10;
    private static final int TERM = 10_000;

    /// The length of a rejection that a release reads and writes.
    private enum Release {
        VERSION_1(29),
        UP_TO_0_3_0(37),
        CURRENT(Integer.MAX_VALUE);

        final int bytes;

        Release(int bytes) {
            this.bytes = bytes;
        }
    }

    private record Found(long position, int rejections) {}

    @Test
    void aShortLogIsFoundWithOneRejection() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), 499);
        assertEquals(new Found(500, 1), link.search(Release.CURRENT));
    }

    @Test
    void entriesAfterTheFollowersCommitIndexAreNotSentAgain() {
        LongToIntFunction terms = index -> 1 + (int) index / 1000;
        Link link = new Link(log(4000, terms), log(3500, terms), SNAPSHOT);
        assertEquals(new Found(3500, 1), link.search(Release.CURRENT));
    }

    @Test
    void aConflictingTailOfOneTermIsSkipped() {
        Link link = new Link(log(3000, index -> index <= 200 ? 1 : 2), log(4000, _ -> 1), 100);
        assertEquals(new Found(200, 1), link.search(Release.CURRENT));
    }

    @Test
    void aConflictingTailOfThousandsOfAlternatingTermsIsSkipped() {
        Link link = new Link(
                log(3000, index -> index <= 200 ? 1 : 2 * (int) index + 1),
                log(3000, index -> index <= 200 ? 1 : 2 * (int) index),
                100);
        assertEquals(new Found(200, 1), link.search(Release.CURRENT));
    }

    @Test
    void randomLogsAreMatchedWhereTheyDiverge() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            long common = SNAPSHOT + random.nextInt(100);
            int termLength = 10 + random.nextInt(50);
            int lastCommon = 1 + (int) (common - SNAPSHOT) / termLength;
            LongToIntFunction shared = index -> 1 + (int) (index - SNAPSHOT) / termLength;
            // At most one of the two continues the last common term.
            int continued = 1 + random.nextInt(2);
            LongToIntFunction leader = index -> index <= common
                    ? shared.applyAsInt(index)
                    : lastCommon + 2 * (int) ((index - common) / termLength) + continued;
            LongToIntFunction follower = index -> index <= common
                    ? shared.applyAsInt(index)
                    : lastCommon + 2 * (int) ((index - common) / termLength) + continued - 1;
            Link link = new Link(
                    log(common + 1 + random.nextInt(200), leader),
                    log(common + random.nextInt(200), follower),
                    random.nextLong(SNAPSHOT, common + 1));
            assertEquals(new Found(common, 1), link.search(Release.CURRENT), "round " + round);
        }
    }

    @Test
    void aFollowerOfAnEarlierReleaseContinuesAfterItsCommitIndex() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), 490);
        assertEquals(new Found(490, 1), link.search(Release.UP_TO_0_3_0));
    }

    @Test
    void aFollowerWithoutHintsGetsTheLogOnTheHeap() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), SNAPSHOT);
        assertEquals(new Found(SNAPSHOT, 1), link.search(Release.VERSION_1));
    }

    @Test
    void aPositionBeforeTheHeapIsLeftToTheCatchUp() {
        for (Release release : Release.values()) {
            Link link = new Link(BenchNode.restored(TERM - 1, SNAPSHOT, 1, log(4000, _ -> 1)), BenchNode.founded());
            link.roundTrip(release);
            if (release == Release.VERSION_1) {
                link.roundTrip(release);
            }
            assertTrue(link.latest() instanceof InstallSnapshotRequest, release.name());
        }
    }

    @Test
    void rejectedCopiesOfARequestCauseOneNewRequest() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), 490);
        RaftMessage rejection = link.respond(Release.CURRENT);
        link.leader.forgetSent();
        for (int copy = 0; copy < 5; copy++) {
            link.deliver(rejection);
        }
        assertEquals(1, link.leader.sentTo(SECOND).size());
    }

    /// The follower's [MessageInbox] joins requests, and rejects them with the first one's index.
    @Test
    void aRejectionOfJoinedRequestsIsAnsweredAtOnce() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), 490);
        link.follower.receive(TransferMessages.probe(SECOND, TERM, 3000, 1)
                .setFlowControlSequenceNumber(((AppendEntriesRequest) link.latest()).getFlowControlSequenceNumber())
                .build());
        link.deliver(link.response(Release.CURRENT));
        assertEquals(500, ((AppendEntriesRequest) link.latest()).getPreviousLogIndex());
    }

    @Test
    void aHintAcknowledgesNothing() {
        Link link = new Link(log(4000, _ -> 1), log(500, _ -> 1), 490);
        var rejection = (AppendEntriesFailureResponse) link.respond(Release.VERSION_1);
        link.deliver(new CommitHint(rejection, 9000, List.of(new LogPosition(TERM, 9000))));
        assertEquals(0, link.leader.inner().matchIndex(SECOND));
        assertEquals(3999, ((AppendEntriesRequest) link.latest()).getPreviousLogIndex());
    }

    private static List<LogEntry> log(long last, LongToIntFunction terms) {
        return LongStream.rangeClosed(SNAPSHOT + 1, last)
                .mapToObj(index -> BenchNode.entry(index, terms.applyAsInt(index)))
                .toList();
    }

    private static final class Link {
        final BenchNode leader;
        final BenchNode follower;
        private final PositionSearch search;

        Link(List<LogEntry> leaderLog, List<LogEntry> followerLog, long followerCommit) {
            this(
                    BenchNode.restored(TERM - 1, SNAPSHOT, 1, leaderLog),
                    BenchNode.restored(TERM - 1, SNAPSHOT, 1, followerLog));
            follower.inner().commit(followerCommit);
        }

        Link(BenchNode leader, BenchNode follower) {
            this.leader = leader;
            this.follower = follower;
            this.search = new PositionSearch(leader.inner());
            leader.elect(TERM);
            search.sent(2, latest());
        }

        /// Exchanges messages until the follower accepts a request.
        Found search(Release release) {
            int rejections = -1;
            while (leader.inner().matchIndex(SECOND) == 0) {
                roundTrip(release);
                rejections++;
            }
            return new Found(leader.inner().matchIndex(SECOND), rejections);
        }

        void roundTrip(Release release) {
            deliver(respond(release));
        }

        RaftMessage respond(Release release) {
            follower.receive(transmitted(latest(), Integer.MAX_VALUE));
            return response(release);
        }

        RaftMessage response(Release release) {
            return transmitted(CommitHint.addTo(follower.sent.getLast(), follower.inner()), release.bytes);
        }

        void deliver(RaftMessage response) {
            search.heard(response);
            leader.receive(response);
            search.sent(2, latest());
        }

        RaftMessage latest() {
            return leader.sentTo(SECOND).getLast();
        }

        private static RaftMessage transmitted(RaftMessage message, int maxBytes) {
            ByteBuffer frame = MessageWriter.encode(message);
            return MessageReader.decode(2, frame.slice(5, Math.min(maxBytes, frame.limit() - 5)));
        }
    }
}
