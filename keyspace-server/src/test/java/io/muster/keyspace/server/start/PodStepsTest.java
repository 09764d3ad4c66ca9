package io.muster.keyspace.server.start;

import static io.muster.keyspace.server.start.ScriptedStart.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PodStepsTest {
    private static final String[] ALL = {"db-0", "db-1", "db-2"};
    private static final PodReply CLAIMED = new PodReply.Claimed(
            new InitialCluster(List.of(InitialCluster.member("db-0", List.of(url("db-0")), "token"))));

    @Test
    void theFirstPodBootstrapsOnlyOnceAllPodsReachEachOther() throws StartFailure {
        ScriptedStart start = pod("db-0");
        start.probes.put(url("db-2"), new PeerProbe.Unreachable(url("db-2"), "unknown host"));
        calledBy(start, "db-0", "db-0", "db-1");
        calledBy(start, "db-1", "db-0", "db-1");
        assertWaits(start, "cannot reach [" + url("db-2") + ": unknown host]");

        calledBy(start, "db-0", ALL);
        calledBy(start, "db-2", ALL);
        assertWaits(start, "[" + url("db-2") + "] have not reached all pods");

        calledBy(start, "db-1", ALL);
        assertInstanceOf(StartStep.Bootstrap.class, start.runARound());
    }

    @Test
    void aSinglePodNeedsItsOwnNameToLeadToIt() throws StartFailure {
        ScriptedStart start = pod("db-0");
        start.replicas = 1;
        assertWaits(start, "clusterDomain");
        start.waiting.put(url("db-0"), waiting("other-0", "db-0"));
        assertWaits(start, "other-0 responds instead");
        calledBy(start, "db-0", "db-0");
        assertInstanceOf(StartStep.Bootstrap.class, start.runARound());
    }

    @Test
    void theOtherPodsNeverClaimAndCloseTheirPortOnceAClusterExists() throws StartFailure {
        ScriptedStart start = pod("db-1");
        Stream.of(ALL).forEach(name -> calledBy(start, name, ALL));
        assertWaits(start, "db-0 starts the new cluster");
        assertEquals(new StartEffect.Announce(waiting("db-1", ALL)), start.effects.getLast());
        start.claim = _ -> new PodReply.Denied("a cluster exists");
        assertWaits(
                start,
                "a cluster exists [" + url("db-0") + ": connection refused, " + url("db-2") + ": connection refused]");
        assertEquals(new StartEffect.Withdraw(), start.effects.getLast());
    }

    private static ScriptedStart pod(String name) throws StartFailure {
        var start = new ScriptedStart(name, "--join=kubernetes");
        start.claim = connected -> connected ? CLAIMED : new PodReply.Unformed(List.of());
        return start;
    }

    private static void calledBy(ScriptedStart start, String name, String... callers) {
        start.waiting.put(url(name), waiting(name, callers));
    }

    private static AgreementReply.Waiting waiting(String name, String... callers) {
        return new AgreementReply.Waiting(
                0,
                name,
                List.of(url(name)),
                AgreementState.blank(""),
                Stream.of(callers).map(ScriptedStart::url).toList());
    }

    private static void assertWaits(ScriptedStart start, String text) {
        String reason =
                assertInstanceOf(StartStep.Wait.class, start.runAMinute()).reason();
        assertTrue(reason.contains(text), reason);
        assertFalse(start.effects.contains(new StartEffect.ClaimBootstrap(start.replicas, true)));
    }
}
