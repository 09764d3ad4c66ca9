package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.peer.AddressReport.Listing;
import io.muster.member.peer.AddressReport.Stage;
import io.muster.member.peer.AddressStatus.Obstacle;
import io.muster.storage.SimulatedFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Ben runs at his configured URL, and the cluster lists him where his data directory has never run.
class OwnMoveTest {
    private static final long CLUSTER = 0xC1;
    private static final long ANN = 0xa;
    private static final long BEN = 0xb;
    private static final String AT_ANN = "http://ann:2380";
    private static final String CONFIGURED = "http://ben:2380";
    private static final String FOREIGN = "http://elsewhere:2380";

    private final FixedCluster cluster =
            new FixedCluster(List.of(new MemberInfo(ANN, "ann", List.of(AT_ANN), List.of()), ben(FOREIGN)));
    private final OwnMove move = new OwnMove(settings(), Runnable::run);

    @Test
    void theObstacleEndsAsSoonAsTheOperatorListsTheConfiguredUrl() {
        move.judge(surveyThatFinds(FOREIGN), 0);
        assertTrue(obstacle().orElseThrow().problem().contains("lists this member at " + FOREIGN));

        cluster.members.set(1, ben(CONFIGURED));

        assertEquals(Optional.empty(), obstacle());
    }

    @Test
    void itStaysWhenAThirdUrlIsListed() {
        move.judge(surveyThatFinds(FOREIGN), 0);

        cluster.members.set(1, ben("http://third:2380"));

        assertTrue(obstacle().isPresent());
    }

    @Test
    void itStaysWhileOnlyTheOutdatedLocalListHasTheConfiguredUrl() {
        cluster.members.set(1, ben(CONFIGURED));

        move.judge(surveyThatFinds(FOREIGN), 0);

        assertTrue(obstacle().isPresent());
    }

    private Optional<Obstacle> obstacle() {
        return move.status(false).obstacle();
    }

    private PeerSettings settings() {
        List<String> urls = List.of(CONFIGURED);
        Residence residence = Residence.open(new SimulatedFiles(Path.of("/ben")).residence(), urls, true, List::of)
                .startedWith(urls, urls);
        return new PeerSettings(CLUSTER, BEN, PeerPort.of(List.of(), null), cluster, Duration.ofSeconds(1), residence);
    }

    // Ann has applied more of the log than Ben.
    private AddressSurvey surveyThatFinds(String listed) {
        return new AddressSurvey(
                report(BEN, 10, CONFIGURED, cluster.peerUrls(BEN)),
                Map.of(AT_ANN, new AddressReply.Found(report(ANN, 20, AT_ANN, List.of(listed)))));
    }

    private static AddressReport report(long member, long index, String url, List<String> ofBen) {
        List<Listing> members = List.of(new Listing(ANN, List.of(AT_ANN)), new Listing(BEN, ofBen));
        return new AddressReport(
                CLUSTER, 7, member, member, index, Stage.SETTLED, List.of(url), List.of(url), members, List.of(), null);
    }

    private static MemberInfo ben(String url) {
        return new MemberInfo(BEN, "ben", List.of(url), List.of());
    }
}
