package io.muster.keyspace.server.start;

import static io.muster.keyspace.server.start.ScriptedStart.present;
import static io.muster.keyspace.server.start.ScriptedStart.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.start.step.AgreementReply;
import io.muster.keyspace.server.start.step.AgreementState;
import io.muster.keyspace.server.start.step.LocalData;
import io.muster.keyspace.server.start.step.PodReply;
import io.muster.keyspace.server.start.step.StartEffect;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatStore;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.storage.History;
import io.muster.storage.MemberIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PodStartTest {
    private static final String[] ALL = {"db-0", "db-1", "db-2"};
    private static final PodReply CLAIMED = new PodReply.Claimed(
            new InitialCluster(List.of(InitialCluster.member("db-0", List.of(url("db-0")), "token"))));
    private static final String RESTORE = "--backup-restore-after=20s";
    private static final long CLUSTER = 0xc1;
    private static final long LOST = 0xa;
    private static final long SUCCESSOR = 0xb;
    private static final ClusterHeartbeat LAST = new ClusterHeartbeat(
            CLUSTER, LOST, 1, Duration.ofSeconds(20), true, Instant.EPOCH, 9, 3, List.of(), List.of(), List.of());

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
        start.claim = _ -> new PodReply.Formed("a cluster exists", false);
        assertWaits(
                start,
                "a cluster exists [" + url("db-0") + ": connection refused, " + url("db-2") + ": connection refused]");
        assertEquals(new StartEffect.Withdraw(), start.effects.getLast());
    }

    @ParameterizedTest
    @ValueSource(strings = {"db-0", "db-2"})
    void aNewConfigMapBesideABackupGetsNoClaimAndRestoresNothing(String name) throws StartFailure {
        ScriptedStart start = backedUp(name, RESTORE);
        start.heartbeat = new HeartbeatReading.Absent(new HeartbeatStore.Content("", ""));
        Stream.of(ALL).forEach(each -> calledBy(start, each, ALL));
        assertWaits(start, "--set 'backup.startEmpty={timeline}'");
        assertWaits(start, "kubectl exec " + name + " -- etcdctl backup restore --backup-url /nonexistent/backup");
        assertFalse(start.effects.stream().anyMatch(StartEffect.StageRestore.class::isInstance));
    }

    @Test
    void withoutTheSettingOnlyALossOfAllVolumesNamesTheRestore() throws StartFailure {
        ScriptedStart start = backedUp("db-1");
        start.claim = _ -> new PodReply.Formed("no member responds yet", false);
        assertFalse(assertInstanceOf(StartStep.Wait.class, start.runAMinute())
                .reason()
                .contains("etcdctl"));
        start.claim = _ -> new PodReply.Formed("no pod has its data", true);
        assertWaits(start, "kubectl exec db-1 -- etcdctl backup restore");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void aMajorityOfThePresentReplicasRestores(int replicas) throws StartFailure {
        ScriptedStart start = lost();
        start.replicas = replicas;
        for (int other = 1; other <= replicas / 2; other++) {
            assertWaits(start, "only " + other + " of " + replicas);
            String name = "db-" + other;
            var state = AgreementState.blank("restore " + Long.toHexString(CLUSTER));
            start.waiting.put(url(name), new AgreementReply.Waiting(0, name, List.of(url(name)), state, List.of()));
        }
        assertInstanceOf(StartStep.Restored.class, start.runAMinute());
        assertTrue(start.effects.stream()
                .anyMatch(effect -> effect instanceof StartEffect.StageRestore stage
                        && stage.successor().targetSize() == replicas));
    }

    @Test
    void aLostHeartbeatLeavesTheRestoreToTheOperator() throws StartFailure {
        ScriptedStart start = lost();
        start.heartbeat = new HeartbeatReading.Absent(new HeartbeatStore.Content("", ""));
        assertWaits(start, "kubectl exec db-0 -- etcdctl backup restore");
    }

    @Test
    void aPodJoinsTheSuccessorWhereverItRunsButNeverTheOldCluster() throws StartFailure {
        ScriptedStart start = lost();
        start.heartbeat = present(LAST.succeededBy(SUCCESSOR, 2, List.of(url("db-4")), List.of()));
        responds(start, "db-1", LOST);
        assertWaits(start, "a member may still run");
        responds(start, "db-4", SUCCESSOR);
        String reason =
                assertInstanceOf(StartStep.Wait.class, start.runARound()).reason();
        assertTrue(reason.contains("db-4") && !reason.contains("db-1"), reason);
    }

    @Test
    void aPodWithAnOldVolumeWaitsAndOnlyMarksThatVolume() throws StartFailure {
        ScriptedStart start = lost();
        var identity = new MemberIdentity(CLUSTER, 1, List.of(start.settings.member(1)));
        var member = new LocalData.StoredMember(identity, false, false, false, false);
        start.data = new LocalData(Optional.of(member), false, false, Set.of(), Optional.empty(), false, List.of(), 0);
        start.history = History.assigned(LOST);
        start.heartbeat = present(LAST.succeededBy(SUCCESSOR, 2, List.of(url("db-1")), List.of()));
        assertWaits(start, "kubectl delete --wait=false pvc/data-db-0 pod/db-0");
        assertEquals(Set.of(new StartEffect.MarkSuperseded()), Set.copyOf(start.effects));
    }

    private static ScriptedStart lost() throws StartFailure {
        ScriptedStart start = backedUp("db-0", RESTORE);
        start.claim = _ -> new PodReply.Formed("no member responds yet", false);
        start.heartbeat = present(LAST);
        return start;
    }

    private static ScriptedStart backedUp(String name, String... flags) throws StartFailure {
        ScriptedStart start = pod(
                name,
                Stream.concat(
                                Stream.of(
                                        "--backup-url=/nonexistent/backup",
                                        "--cluster-secret-file=/nonexistent/secret"),
                                Stream.of(flags))
                        .toArray(String[]::new));
        start.backup = new TargetState.Read(
                new TargetState.Restorable("timeline", CLUSTER, LOST, Set.of(), 9, 9, Instant.EPOCH),
                "",
                List.of(),
                List.of());
        return start;
    }

    private static void responds(ScriptedStart start, String name, long history) {
        var member = new MemberInfo(1, name, List.of(url(name)), List.of("https://" + name + ".invalid:2379"));
        var cluster = new RunningCluster(CLUSTER, List.of(member), List.of(1L), 5, 1, 1, ClusterMode.UNSET, history);
        start.probes.put(url(name), new PeerProbe.Responding(url(name), cluster));
    }

    private static ScriptedStart pod(String name, String... flags) throws StartFailure {
        var start = new ScriptedStart(
                name,
                Stream.concat(Stream.of("--join=kubernetes"), Stream.of(flags)).toArray(String[]::new));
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
