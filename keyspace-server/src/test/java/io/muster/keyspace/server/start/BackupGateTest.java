package io.muster.keyspace.server.start;

import static io.muster.keyspace.server.start.ScriptedStart.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.DiscoveryRefusal;
import io.muster.keyspace.server.bootstrap.RegisteredPeers;
import io.muster.keyspace.server.bootstrap.TokenReply;
import io.muster.keyspace.server.start.agreement.ListDigest;
import io.muster.keyspace.server.start.step.AgreementReply;
import io.muster.keyspace.server.start.step.AgreementState;
import io.muster.keyspace.server.start.step.DnsReply;
import io.muster.keyspace.server.start.step.LocalData;
import io.muster.keyspace.server.start.step.PublicationReply;
import io.muster.keyspace.server.start.step.StartEffect;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.start.step.WaitCause;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.cluster.RunningCluster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupGateTest {
    private static final String LOST = "00000000000000c1-80000000000000a1-1";
    private static final String LATER = "00000000000000c1-80000000000000a2-1";
    private static final String TOKEN = "http://discovery.invalid/token";
    private static final String SECRET = "--cluster-secret-file=/nonexistent/secret";
    private static final String LIST = "a=" + url("a") + ",b=" + url("b") + ",c=" + url("c");
    private static final String STATIC = "--initial-cluster=" + LIST;
    private static final InitialCluster INITIAL = InitialCluster.parse(LIST, "etcd-cluster");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--compat=0.4",
                "--initial-cluster=LIST",
                "--initial-cluster=LIST --join=auto",
                "--discovery-srv=invalid",
                "--discovery-srv=invalid " + SECRET,
                "--discovery=" + TOKEN,
                "--discovery=" + TOKEN + " " + SECRET,
                "--discovery-token=t --discovery-endpoints=http://discovery.invalid:2379"
            })
    void everyBootstrapWaitsWithoutALastingEffect(String flags) throws Exception {
        ScriptedStart start = beside(
                LOST,
                flags.isEmpty() ? new String[0] : flags.replace("LIST", LIST).split(" "));
        start.dns = new DnsReply.Found(INITIAL);
        start.token = new TokenReply.Listed(new RegisteredPeers(3, List.of(), 1));

        String reason = held(start);

        assertTrue(reason.contains("--backup-start-empty=" + LOST + " "), reason);
        assertTrue(start.effects.stream().allMatch(StartEffect.Announce.class::isInstance), start.effects::toString);
    }

    @Test
    void theCommandRestoresThisMemberOfThisList() throws Exception {
        ScriptedStart start =
                beside(LOST, STATIC, "--initial-cluster-token=it's ours", "--wal-dir=/log", "--backup-key-file=/key");

        assertEquals(
                "etcdctl backup restore --backup-url 's3://b/p?region=auto' --backup-key-file /key --replace --data-dir"
                        + " /nonexistent --wal-dir /log --name a --initial-advertise-peer-urls " + url("a")
                        + " --initial-cluster " + LIST + " --initial-cluster-token 'it'\\''s ours'",
                held(start).replaceFirst(".*: etcdctl", "etcdctl"));
    }

    @Test
    void aRegisteredMemberDoesNotAgreeBesideABackup() throws Exception {
        InitialCluster listed = InitialCluster.parse(LIST, TOKEN);
        ScriptedStart start = beside(LOST, "--discovery=" + TOKEN, SECRET);
        start.token = new TokenReply.Listed(new RegisteredPeers(
                3,
                listed.members().stream()
                        .map(member -> new RegisteredPeers.Entry(member.hexId(), InitialCluster.format(member)))
                        .toList(),
                1));
        String own = listed.named("a").orElseThrow().hexId();
        start.data = new LocalData(Optional.empty(), false, false, Set.of(own), Optional.empty(), false, List.of(), 0);
        AgreementState bound =
                AgreementState.blank(ListDigest.of(start.settings, listed)).asBound();
        for (MemberInfo peer : listed.members()) {
            start.waiting.put(
                    url(peer.name()),
                    new AgreementReply.Waiting(peer.id(), peer.name(), peer.peerUrls(), bound, List.of()));
        }

        var _ = held(start);
        assertEquals(Optional.empty(), start.data.agreement());

        start.backup = read(new TargetState.Empty(Optional.empty()));
        assertInstanceOf(StartStep.Bootstrap.class, start.runAMinute());
    }

    @Test
    void aChoiceCoversOnlyTheTimelinesThatItNames() throws Exception {
        ScriptedStart start = beside(LATER, STATIC, "--backup-start-empty=" + LOST);
        var _ = held(start);
        start.backup = read(new TargetState.Unusable("they differ", List.of(LOST, LATER)));
        assertTrue(held(start).contains("--backup-start-empty=" + LOST + "," + LATER));
        assertEquals(List.of(), start.effects);

        start.backup = read(state(LOST));

        assertInstanceOf(StartStep.Bootstrap.class, start.runAMinute());
        assertEquals(List.of(new StartEffect.RecordEmptyStart(List.of(LOST))), start.effects);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "always"})
    void aLateInitialMemberStartsAndDropsNothing(String choice) throws Exception {
        ScriptedStart start = beside(LOST, STATIC, "--backup-start-empty=" + choice);
        respond(start, INITIAL.clusterId(), Set.of("b", "c"));

        assertInstanceOf(StartStep.Bootstrap.class, start.runAMinute());
        assertEquals(List.of(), start.effects);
    }

    @Test
    void neitherAnEmptyPeerNorAnotherClusterReleasesIt() throws Exception {
        ScriptedStart start = beside(LOST, STATIC);
        respond(start, INITIAL.clusterId(), Set.of());
        var _ = held(start);
        respond(start, INITIAL.clusterId() + 1, Set.of("b", "c"));
        var _ = held(start);
    }

    @Test
    void anOutageReleasesOnlyAServerThatHasNotSeenTheBackup() throws Exception {
        ScriptedStart seen = beside(LOST, STATIC);
        var _ = held(seen);
        ScriptedStart unseen = beside(LOST, STATIC);
        seen.backup = new TargetState.Unreadable("connection refused");
        unseen.backup = seen.backup;

        var _ = held(seen);
        assertTrue(assertInstanceOf(StartStep.Wait.class, unseen.runARound())
                .reason()
                .contains("retrying for 30 s"));
        assertInstanceOf(StartStep.Bootstrap.class, unseen.runAMinute());
    }

    @Test
    void aTargetThatComesUpLateStillHoldsTheBootstrap() throws Exception {
        ScriptedStart start = beside(LOST, STATIC);
        TargetState backup = start.backup;
        start.backup = new TargetState.Unreadable("no credentials");
        assertInstanceOf(StartStep.Wait.class, start.runARound());

        start.backup = backup;

        assertInstanceOf(StartStep.Wait.class, start.runAMinute());
    }

    @Test
    void anOutageDelaysAClusterThatRestoresItself() throws Exception {
        ScriptedStart start = beside(LOST, "--discovery=" + TOKEN, SECRET, "--backup-restore-after=1m");
        start.token = new TokenReply.Listed(new RegisteredPeers(3, List.of(), 1));
        start.backup = new TargetState.Unreadable("connection refused");

        assertTrue(held(start).contains("connection refused"));
        assertEquals(List.of(), start.effects);
    }

    @Test
    void anAutomaticRestoreNeedsASecretAndAToken() throws Exception {
        String after = "--backup-restore-after=1m";
        assertTrue(beside(LOST, after, SECRET, "--discovery=" + TOKEN).settings.joinsAutomatically());
        assertRefused("needs a cluster secret", after, "--discovery=" + TOKEN);
        assertRefused("use a discovery token", after, SECRET, STATIC, "--join=auto");
        assertRefused("use a discovery token", after, SECRET, "--join=https://b.invalid:2379");
    }

    // The advice at a token says so, and node-agent join does it.
    @Test
    void aServerWithAnAutomaticRestoreMayJoinAtAUrl() throws Exception {
        ScriptedStart start = beside(
                LOST, "--backup-restore-after=1m", SECRET, "--discovery=" + TOKEN, "--join=https://b.invalid:2379");

        StartStep.Wait wait = assertInstanceOf(StartStep.Wait.class, start.runARound());

        assertTrue(wait.reason().contains("b.invalid:2379"), wait.reason());
    }

    @ParameterizedTest
    @CsvSource({
        "x, true, ''",
        "a, true, ''",
        "x, true, --discovery-fallback=exit",
        "a, true, --join=auto",
        "x, true, --join=auto",
        "x, true, --join=auto --discovery-fallback=exit",
        "a, true, " + SECRET,
        "x, true, " + SECRET,
        "x, true, --join=auto " + SECRET,
        "a, false, " + SECRET,
        "x, false, --join=auto " + SECRET
    })
    void aServerAtTheTokenOfALostClusterNamesTheBackup(String name, boolean published, String flags) throws Exception {
        ScriptedStart start = atFullToken(name, published, flags);

        StartStep step = start.runAMinute();
        if (step instanceof StartStep.Proxy proxy && proxy.standsBy()) {
            start.becomeProxy();
            step = start.runAMinute();
        }

        String said = step instanceof StartStep.Wait wait ? wait.reason() : String.join("\n", start.reports);
        assertTrue(said.contains("--backup-start-empty=" + LOST) && said.contains("etcdctl backup restore"), said);
    }

    @Test
    void aServerAtALostTokenNamesTheBackup() throws Exception {
        ScriptedStart start = atFullToken("x", false, SECRET);
        start.token = new TokenReply.Refused(new DiscoveryRefusal(DiscoveryRefusal.Reason.UNKNOWN_TOKEN, "404", ""));

        StartStep.Wait wait = assertInstanceOf(StartStep.Wait.class, start.runARound());

        assertTrue(wait.reason().contains("etcdctl backup restore"), wait.reason());
    }

    @Test
    void aSpareOfARunningClusterSuggestsNoRestore() throws Exception {
        ScriptedStart start = atFullToken("x", true, "");
        respond(start, InitialCluster.parse(LIST, TOKEN).clusterId(), Set.of("b", "c"));

        assertInstanceOf(StartStep.Proxy.class, start.runARound());

        assertTrue(start.reports.stream().noneMatch(line -> line.contains("backup")), start.reports::toString);
    }

    private static ScriptedStart atFullToken(String name, boolean published, String flags) throws StartFailure {
        InitialCluster listed = InitialCluster.parse(LIST, TOKEN);
        var start = new ScriptedStart(name, ("--backup-url=s3://b/p --discovery=" + TOKEN + " " + flags).split(" "));
        start.backup = read(state(LOST));
        start.token = new TokenReply.Listed(new RegisteredPeers(
                3,
                listed.members().stream()
                        .map(member -> new RegisteredPeers.Entry(member.hexId(), InitialCluster.format(member)))
                        .toList(),
                1));
        if (published) {
            start.publication = new PublicationReply.Read(
                    Optional.of(new PublishedCluster(listed.clusterId(), 1, "key", listed.members())), List.of());
        }
        return start;
    }

    private static void assertRefused(String problem, String... flags) {
        String message = String.valueOf(
                assertThrows(StartFailure.class, () -> beside(LOST, flags)).getMessage());
        assertTrue(message.contains(problem), message);
    }

    private static String held(ScriptedStart start) {
        StartStep.Wait wait = assertInstanceOf(StartStep.Wait.class, start.runAMinute());
        assertEquals(WaitCause.Kind.BACKUP_EXISTS, wait.cause().kind(), wait.reason());
        return wait.reason();
    }

    private static ScriptedStart beside(String timeline, String... flags) throws StartFailure {
        var start = new ScriptedStart(
                "a",
                Stream.concat(Stream.of("--backup-url=s3://b/p?region=auto"), Stream.of(flags))
                        .toArray(String[]::new));
        start.backup = read(state(timeline));
        return start;
    }

    private static TargetState.Content state(String timeline) {
        return new TargetState.Restorable(timeline, 0xc1, 0xa1, Set.of(), 9, 8, Instant.EPOCH);
    }

    private static TargetState read(TargetState.Content content) {
        return new TargetState.Read(content, "", List.of(), List.of());
    }

    private static void respond(ScriptedStart start, long cluster, Set<String> started) {
        List<MemberInfo> members = INITIAL.members().stream()
                .map(member -> new MemberInfo(
                        member.id(),
                        started.contains(member.name()) ? member.name() : "",
                        member.peerUrls(),
                        List.of()))
                .toList();
        List<Long> ids = members.stream().map(MemberInfo::id).toList();
        start.probes.put(
                url("b"),
                new PeerProbe.Responding(
                        url("b"), new RunningCluster(cluster, members, ids, 5, 0, 0, ClusterMode.UNSET, 0)));
    }
}
