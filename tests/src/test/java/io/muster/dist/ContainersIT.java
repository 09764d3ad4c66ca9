package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.bench.V2Client.Reply;
import io.muster.dist.ContainerCluster.Member;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.testing.Eventually;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;

/// Members in containers of the shipped image, on a real network of their own: what `./muster container` makes. Each
/// test leaves a healthy cluster of three behind.
///
/// `-Dmuster.previous=DIR`, an image that another commit's `./muster build` made, is where the rolling upgrade starts
/// from; else it is this very one, which still shows that members can be replaced one by one.
@TestInstance(Lifecycle.PER_CLASS)
@Tag("system")
@Tag("machines")
class ContainersIT {
    private static final Duration LIMIT = ContainerCluster.LIMIT;
    /// For requests that must fail.
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_KILLS = 30;

    private String image;

    @AutoClose
    private ContainerCluster cluster;

    @BeforeAll
    void start() throws IOException {
        image = DockerImages.container("container", Image.current().home());
        String previous = System.getProperty("muster.previous");
        cluster = new ContainerCluster();
        cluster.start(
                previous == null
                        ? image
                        : DockerImages.container("previous", Path.of(previous).toAbsolutePath()),
                3);
        cluster.awaitHealthy();
    }

    @Test
    void threeContainersFindEachOtherAndDockerCountsThemAsHealthy() {
        // the program's path in etcd's own images
        try (GenericContainer<?> version = DockerEngine.container(image)
                .withCommand("/usr/local/bin/etcd", "--version")
                .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LIMIT))) {
            version.start();
        }

        for (Member member : cluster.members()) {
            GenericContainer<?> container = member.container().handle();
            SlowPoll.await("the health check of " + member.name(), container::isHealthy, healthy -> healthy);
        }
    }

    @Test
    void servesV3WithAReadOnlyRootAndTmp() {
        try (GenericContainer<?> handle = cluster.container(image, "read-only", 2379)
                .withCreateContainerCmdModifier(
                        create -> Objects.requireNonNull(create.getHostConfig()).withReadonlyRootfs(true))
                .withTmpFs(Map.of("/data", "rw,noexec,mode=1777"))
                .withCommand(
                        "--data-dir=/data/member",
                        "--advertise-client-urls=http://read-only:2379",
                        "--listen-client-urls=http://0.0.0.0:2379")) {
            handle.start();
            V2Client client = new V2Client("http://127.0.0.1:" + handle.getMappedPort(2379));

            GatewayCheck.put(client);
            GatewayCheck.get(client);
        }
    }

    @Test
    void whoIsCutOffAnswersOldDataNeverConfirmsAndCatchesUp() {
        Member leader = cluster.leader();
        Member cut = otherThan(leader);
        set(leader, "/cut/before", "1");
        SlowPoll.await("the first write on " + cut.name(), () -> get(cut, "/cut/before"), "1"::equals);

        cluster.cut(cut);
        set(leader, "/cut/before", "2");

        assertEquals("1", get(cut, "/cut/before"), "a local read without its network");
        Concurrently.run(
                () -> assertFails(cut.etcdctl(SHORT_TIMEOUT, "get", "--quorum", "/cut/before")),
                () -> assertFails(cut.etcdctl(SHORT_TIMEOUT, "set", "/cut/lost", "x")));

        cluster.mend(cut);
        SlowPoll.await("what was written meanwhile", () -> get(cut, "/cut/before"), "2"::equals);
        cluster.awaitHealthy();
    }

    @Test
    void theLeadersContainerIsKilledAndNothingIsLost() {
        Member leader = cluster.leader();
        for (int i = 0; i < 50; i++) {
            set(leader, "/killed/" + i, "v" + i);
        }

        leader.container().kill();

        Member survivor = otherThan(leader);
        set(survivor, "/killed/after", "1");
        assertNotEquals(leader.name(), cluster.leader().name());
        leader.container().startAgain();
        Eventually.await("the one that was killed", LIMIT, () -> leader.client().healthy());
        for (int i = 0; i < 50; i++) {
            assertEquals("v" + i, quorumGet(leader, "/killed/" + i));
        }
        cluster.awaitHealthy();
    }

    @Test
    void membersAreReplacedOneByOneByThoseOfTheNewImage() {
        String known = cluster.leader().etcdctl("member", "list").output();
        AtomicInteger written = new AtomicInteger();

        for (Member member : cluster.members()) {
            Member other = otherThan(member);
            AtomicBoolean replacing = new AtomicBoolean(true);
            Concurrently.run(
                    () -> {
                        try {
                            cluster.replace(member, image);
                            cluster.awaitHealthy();
                            if (member.number() < cluster.members().size()) {
                                killLeadersOfBothImages(member.number());
                            }
                        } finally {
                            replacing.set(false);
                        }
                    },
                    () -> {
                        do {
                            int i = written.getAndIncrement();
                            Eventually.await(
                                    "write " + i,
                                    LIMIT,
                                    () -> other.client().set("/upgraded/" + i, "v" + i),
                                    Reply::ok);
                        } while (replacing.get());
                    });
        }

        Map<String, String> acknowledged = IntStream.range(0, written.get())
                .boxed()
                .collect(Collectors.toMap(i -> "/upgraded/" + i, i -> "v" + i));
        for (Member member : cluster.members()) {
            V2Client client = member.client();
            Eventually.await("the raise on " + member.name(), LIMIT, () -> client.get("/metrics")
                    .body()
                    .contains("\nmuster_cluster_version " + ClusterRecord.LATEST_VERSION));
            Map<String, String> stored = new HashMap<>();
            Eventually.await(
                            "the keys on " + member.name(),
                            LIMIT,
                            () -> client.get("/v2/keys/upgraded?quorum=true"),
                            Reply::ok)
                    .json()
                    .path("node")
                    .path("nodes")
                    .forEach(node -> stored.put(
                            node.path("key").asText(), node.path("value").asText()));
            assertEquals(acknowledged, stored, member.name());
        }
        assertEquals(
                identities(known),
                identities(cluster.leader().etcdctl("member", "list").output()));
    }

    /// A real etcd that comes into being through our discovery server, and whose etcdctl works on our members.
    @Test
    void aRealEtcdLivesNextDoor() throws IOException {
        String withEtcd = DockerImages.derived(
                "etcd",
                image,
                "COPY real-etcd real-etcdctl /usr/bin/\nENTRYPOINT [\"/usr/bin/real-etcd\"]",
                Map.of(
                        "real-etcd",
                        Tool.requireEtcd().program().toRealPath(),
                        "real-etcdctl",
                        Prerequisites.program("etcdctl", "etcd-client").toRealPath()));

        try (GenericContainer<?> handle = cluster.container(withEtcd, "neighbour", 2379)
                .withEnv("ETCDCTL_API", "2")
                .withCommand(
                        "--enable-v2",
                        "--name=neighbour",
                        "--discovery=" + cluster.newToken(1),
                        "--initial-advertise-peer-urls=http://neighbour:2380",
                        "--advertise-client-urls=http://neighbour:2379",
                        "--listen-peer-urls=http://0.0.0.0:2380",
                        "--listen-client-urls=http://0.0.0.0:2379")) {
            handle.start();
            V2Client client = new V2Client("http://127.0.0.1:" + handle.getMappedPort(2379));
            assertTrue(client.set("/here", "too").ok());

            Container neighbour = new Container(handle, "neighbour");
            String etcdctl = "real-etcdctl --timeout=20s --total-timeout=60s"
                    + " --endpoints=http://core-01:2379,http://core-02:2379,http://core-03:2379 ";
            neighbour.await(etcdctl + "cluster-health", health -> health.endsWith("cluster is healthy"));
            assertEquals("hello", neighbour.shell(etcdctl + "set /next-door hello"));
            Command get = cluster.leader().etcdctl("--endpoints=http://neighbour:2379", "get", "/here");
            assertEquals("too\n", get.output(), get.errors());
        }
    }

    /// Elections are random, so this continues until a replaced member and a remaining one have died as the leader.
    private void killLeadersOfBothImages(int replaced) {
        Set<Boolean> wasReplaced = new HashSet<>();
        for (int kills = 0; wasReplaced.size() < 2; kills++) {
            assertTrue(kills < MAX_KILLS, "only members of one image were elected");
            Member leader = cluster.leader();
            leader.container().kill();
            wasReplaced.add(leader.number() <= replaced);
            set(otherThan(leader), "/mixed", "written without " + leader.name());
            leader.container().startAgain();
            cluster.awaitHealthy();
        }
    }

    private Member otherThan(Member one) {
        return cluster.members().stream()
                .filter(member -> member.number() != one.number())
                .findFirst()
                .orElseThrow();
    }

    /// Retries, because a busy host can cause an election at any time.
    private static void set(Member member, String key, String value) {
        Eventually.await("a write of " + key, LIMIT, () -> member.client().set(key, value), Reply::ok);
    }

    /// Retries server errors only: a missing key is a result.
    private static String quorumGet(Member member, String key) {
        Reply reply = Eventually.await(
                "a quorum read of " + key,
                LIMIT,
                () -> member.client().get("/v2/keys" + key + "?quorum=true"),
                response -> response.status() < 500);
        return reply.json().path("node").path("value").asText();
    }

    /// With etcdctl's exit code for a request that failed, not with the engine's.
    private static void assertFails(Command etcdctl) {
        assertTrue(etcdctl.exitCode() > 0 && etcdctl.exitCode() < 10, etcdctl.toString());
    }

    /// What a member says without asking another one, from inside its container.
    private static String get(Member member, String key) {
        return member.etcdctl("get", key).output().strip();
    }

    private static List<String> identities(String list) {
        return list.lines()
                .map(line -> line.replaceAll(" isLeader=.*", ""))
                .sorted()
                .toList();
    }
}
