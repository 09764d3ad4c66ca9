package io.muster.keyspace.server.ready;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Resilience;
import io.muster.member.peer.Vitals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SpareReadinessTest {
    private static final long CLUSTER = 7;

    private final List<MemberInfo> listed = new ArrayList<>();
    private final List<Long> voters = new ArrayList<>();
    private final Map<String, Server> servers = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private final VoterSurvey survey = new VoterSurvey(new Ports(), Scheduler.SYSTEM, Duration.ZERO);
    private Release release = Release.CURRENT;
    private int targetSize = 3;

    enum Release {
        CURRENT,
        V0_3_0,
        ETCD
    }

    private static final class Server {
        long id;
        long cluster = CLUSTER;
        long leader = 1;
        long unreached;
        boolean lacksLog;
        boolean reports = true;
    }

    @BeforeEach
    void threeVoters() {
        LongStream.rangeClosed(1, 3).forEach(this::addVoter);
    }

    @ParameterizedTest
    @EnumSource
    void everyVoterMustRespond(Release members) {
        release = members;
        expect("");

        servers.remove(url(1));
        expect("only 2 of 3 members run (member m1 is down), so the cluster tolerates no failure");

        servers.remove(url(3));
        expect("the cluster has no quorum: only 1 of 3 members run (member m1 is down, member m3 is down)");

        servers.clear();
        expect("no member responds");
    }

    @Test
    void aMissingVoterCountsEvenIfAnotherCouldFail() {
        addVoter(4);
        addVoter(5);
        servers.remove(url(5));

        expect("only 4 of 5 members run (member m5 is down)");
    }

    @ParameterizedTest
    @EnumSource(names = {"CURRENT", "V0_3_0"})
    void anotherServerAtAVotersAddressIsNoEvidence(Release members) {
        release = members;
        String missing = "only 2 of 3 members run (member m3 is down), so the cluster tolerates no failure";
        server(3).id = 9;
        expect(missing);

        server(3).id = 3;
        server(3).cluster = 8;
        expect(missing);
    }

    @ParameterizedTest
    @EnumSource(names = {"CURRENT", "V0_3_0"})
    void aVacancyIsAMissingVoter(Release members) {
        release = members;
        targetSize = 4;

        expect("only 3 of 4 members run");
    }

    @Test
    void aNewcomerCountsOnlyWithItsVote() {
        servers.remove(url(3));
        add(4);
        expect("only 2 of 3 members run (member m3 is down), so the cluster tolerates no failure");

        listed.remove(2);
        voters.remove(2);
        expect("only 2 of 3 members run, so the cluster tolerates no failure");

        voters.add(4L);
        expect("");
    }

    @Test
    void aJoinInProgressCountsButALostNewcomerOrLearnerDoesNot() {
        add(4);
        expect("member m4 is joining, and has no vote yet");

        servers.remove(url(4));
        listed.add(new MemberInfo(5, "learner", List.of(url(5)), List.of(), true));
        expect("");
    }

    @Test
    void aVoterMustBeAbleToElect() {
        server(2).unreached = 3;
        expect("member m2 has no connection to member m3");

        server(2).lacksLog = true;
        expect("member m2 is catching up, and does not count toward every quorum yet");

        server(2).lacksLog = false;

        server(2).leader = 0;
        expect("member m2 follows no leader");

        servers.values().forEach(server -> server.leader = 0);
        expect("the cluster has no leader: 3 of 3 members run");
        servers.values().forEach(server -> server.leader = 1);
        server(2).reports = false;
        expect("only 2 of 3 members run (member m2 does not respond), so the cluster tolerates no failure");
    }

    @Test
    void aFormerMemberIsNotAskedAgain() {
        addVoter(4);
        servers.remove(url(1));
        listed.removeFirst();
        voters.removeFirst();
        expect("");

        asked.clear();
        expect("");
        assertEquals(List.of(url(2), url(3), url(4)), asked);
    }

    private void expect(String obstacle) {
        assertEquals(
                obstacle,
                survey.run(CLUSTER, List.of(url(1), url(2))).join().obstacle().orElse(""));
    }

    private void addVoter(long id) {
        add(id);
        voters.add(id);
    }

    private void add(long id) {
        listed.add(new MemberInfo(id, "m" + id, List.of(url(id)), List.of()));
        servers.computeIfAbsent(url(id), _ -> new Server()).id = id;
    }

    private Server server(long id) {
        return Objects.requireNonNull(servers.get(url(id)));
    }

    private static String url(long id) {
        return "http://m" + id + ":2380";
    }

    private final class Ports implements VoterSurvey.PeerPorts {
        @Override
        public CompletableFuture<List<PeerProbe>> probe(List<String> urls) {
            asked.addAll(urls);
            return completedFuture(urls.stream().map(this::probe).toList());
        }

        private PeerProbe probe(String url) {
            Server server = servers.get(url);
            if (server == null) {
                return new PeerProbe.Unreachable(url, "connection refused");
            }
            long leader = release == Release.ETCD ? 0 : server.leader;
            long id = release == Release.ETCD ? 0 : server.id;
            return new PeerProbe.Responding(
                    url, new RunningCluster(server.cluster, listed, List.of(), 5, leader, id, ClusterMode.UNSET, 0));
        }

        @Override
        public CompletableFuture<Optional<MemberFigures>> figures(MemberInfo member) {
            return completedFuture(Optional.of(server(member.id()))
                    .filter(server -> server.reports && release != Release.ETCD)
                    .map(server -> new MemberFigures("", 1, 0, 0, "", vitals(server))));
        }

        private Vitals vitals(Server server) {
            List<Long> connected = voters.stream()
                    .filter(id -> id != server.unreached
                            && servers.values().stream().anyMatch(each -> each.id == id && each.cluster == CLUSTER))
                    .toList();
            var resilience = new Resilience(List.of(), true, server.leader, List.copyOf(voters), true, false, null);
            return new Vitals(
                    0,
                    connected,
                    List.of(),
                    List.of(),
                    List.of(),
                    server.lacksLog,
                    5,
                    false,
                    false,
                    0,
                    0,
                    List.of(),
                    Map.of(),
                    List.of(),
                    false,
                    targetSize,
                    List.of(),
                    List.of(),
                    release == Release.CURRENT ? resilience : null,
                    null);
        }
    }
}
