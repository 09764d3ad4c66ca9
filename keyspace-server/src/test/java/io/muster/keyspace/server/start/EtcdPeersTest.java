package io.muster.keyspace.server.start;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.RunningCluster;
import io.muster.storage.MemberIdentity;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdPeersTest {
    /// Each letter is a peer: `e` runs etcd, `m` Muster, `o` another cluster's etcd, and `-` nothing.
    @ParameterizedTest
    @CsvSource({"e, true", "-, false", "ee, true", "e-, false", "em, false", "eo, false", "eee-, true", "ee--, false"})
    void aMigrationWaitsWhileMostPeersRespondAsEtcd(String peers, boolean waits) {
        assertEquals(waits, judge(peers, EtcdPeers::obstacle).isPresent());
    }

    @ParameterizedTest
    @CsvSource({"ee, true", "e-, true", "--, true", "em, false", "-m, false", "eeem, true"})
    void aWaitEndsOnlyWhenAPeerHasMigrated(String peers, boolean waits) {
        assertEquals(waits, judge(peers, EtcdPeers::obstacleAfterWait).isPresent());
    }

    private static Optional<Problem> judge(
            String peers, BiFunction<MemberIdentity, List<PeerProbe>, Optional<Problem>> rule) {
        List<MemberInfo> members = IntStream.rangeClosed(0, peers.length())
                .mapToObj(i -> new MemberInfo(i + 1, "m" + i, List.of("http://m" + i), List.of()))
                .toList();
        List<PeerProbe> probes = IntStream.range(0, peers.length())
                .mapToObj(i -> probe("http://m" + (i + 1), peers.charAt(i), members))
                .toList();

        return rule.apply(new MemberIdentity(0xC1, 1, members), probes);
    }

    private static PeerProbe probe(String url, char kind, List<MemberInfo> members) {
        return kind == '-'
                ? new PeerProbe.Unreachable(url, "connection refused")
                : new PeerProbe.Responding(
                        url,
                        new RunningCluster(
                                kind == 'o' ? 0xC2 : 0xC1,
                                members,
                                kind == 'm' ? List.of(1L) : List.of(),
                                1,
                                0,
                                0,
                                ClusterMode.UNSET,
                                0));
    }
}
