package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.InitialCluster;
import io.muster.storage.MemberIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Member `a` of three goes on from its data, with flags that fit and with others.
class ResumedMemberTest {
    private static final String FOUNDERS = "a=http://h1:1,b=http://h2:1,c=http://h3:1";
    private static final String AT_HOME = "--initial-advertise-peer-urls=http://h1:1";
    private static final InitialCluster CLUSTER = InitialCluster.parse(FOUNDERS, "etcd-cluster");
    private static final MemberIdentity IDENTITY =
            new MemberIdentity(CLUSTER.clusterId(), CLUSTER.members().getFirst().id(), CLUSTER.members());

    @TempDir
    Path data;

    @BeforeEach
    void haveData() throws Exception {
        Files.writeString(Files.createDirectory(data.resolve("member")).resolve("identity"), "");
    }

    @Test
    void itSaysNothingOfFlagsThatFit() throws Exception {
        assertEquals("", ignored());
        assertEquals("", ignored("--initial-cluster=" + FOUNDERS, AT_HOME));
        assertEquals("", ignored("--discovery-srv=example.com", AT_HOME));
    }

    @Test
    void itNamesWhatItIgnores() throws Exception {
        assertEquals(
                "--initial-cluster-token",
                ignored("--initial-cluster=" + FOUNDERS, AT_HOME, "--initial-cluster-token=x"));
        assertEquals("--initial-cluster", ignored("--initial-cluster=a=http://h1:1", AT_HOME));
        assertEquals("--initial-cluster", ignored("--initial-cluster=other=http://h9:1"));
        assertEquals("--discovery", ignored("--discovery=http://h9/token", AT_HOME));
        assertEquals("--initial-advertise-peer-urls", ignored("--initial-advertise-peer-urls=http://h9:1"));
        assertEquals("--peer-addr", ignored("--compat=0.4", "--peer-addr=h9:1"));
        assertEquals(
                "--initial-cluster, --initial-advertise-peer-urls",
                ignored("--initial-cluster=a=http://h9:1", "--initial-advertise-peer-urls=http://h9:1"));
    }

    @Test
    void theWarningTellsWhatToDoInstead() throws Exception {
        String id = CLUSTER.members().getFirst().hexId();
        assertEquals(
                "--initial-advertise-peer-urls ignored, because " + data + " holds member " + id + " of cluster "
                        + Long.toHexString(CLUSTER.clusterId()) + " at http://h1:1; etcdctl member update " + id
                        + " URL moves it (without a quorum: etcdctl readdress), another --data-dir starts another member",
                ResumedMember.warning(config("--initial-advertise-peer-urls=http://h9:1"), IDENTITY)
                        .orElseThrow());
    }

    /// As with a copied disk, where the machine's own flags are those of `b`.
    @Test
    void itDoesNotRunInThePlaceOfAnotherMember() throws Exception {
        String[] flags = {"--initial-cluster=" + FOUNDERS, "--initial-advertise-peer-urls=http://h2:1"};
        StartFailure refusal = assertThrows(StartFailure.class, () -> ResumedMember.of(config(flags), IDENTITY));
        assertEquals(
                "data directory " + data + " belongs to member "
                        + CLUSTER.members().getFirst().hexId() + ", but http://h2:1 is the address of member "
                        + CLUSTER.members().get(1).hexId()
                        + "; choose that member's --data-dir, or run etcdctl readdress if the addresses have changed",
                refusal.getMessage());
    }

    @Test
    void whoForcesANewClusterMayUseAnyAddress() throws Exception {
        ServerConfig config = config("--force-new-cluster", "--initial-advertise-peer-urls=http://h2:1");
        assertEquals(
                IDENTITY.memberId(), ResumedMember.of(config, IDENTITY).self().id());
    }

    private String ignored(String... flags) throws StartFailure {
        return ResumedMember.warning(config(flags), IDENTITY)
                .map(line -> line.substring(0, line.indexOf(" ignored, ")))
                .orElse("");
    }

    private ServerConfig config(String... flags) throws StartFailure {
        List<String> all = new ArrayList<>(List.of("--name=a", "--data-dir=" + data));
        all.addAll(List.of(flags));
        return ServerConfig.parse(all, Map.of());
    }
}
