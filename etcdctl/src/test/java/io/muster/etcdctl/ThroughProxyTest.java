package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.secret.CertifiedClient;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.testing.Eventually;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// v3 commands whose endpoint is a proxy.
@Tag("integration")
class ThroughProxyTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void commandsWorkAndAReadonlyProxyHidesNoAlarm(@TempDir Path root) throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Place proxy = cluster.startProxy();
            String there = " --endpoints=" + proxy.url();
            Eventually.await("a write", () -> cluster.run("put a 1" + there).exitCode() == 0);
            String id = cluster.ok("member list").split(",", -1)[0];
            assertTrue(cluster.ok("endpoint status" + there).startsWith(proxy.url() + ", " + id));
            cluster.ok("snapshot save " + root.resolve("streamed") + there);

            cluster.stop(proxy);
            cluster.start(proxy, "--proxy=readonly", "--proxy-refresh-interval=200", "--proxy-failure-wait=200");
            Eventually.await("a read", () -> cluster.run("get a" + there).out().equals("a\n1\n"));
            SecretOptionTest.assertFails("read-only proxy", cluster.run("put a 2" + there));
            cluster.ok("snapshot save " + root.resolve("downloaded") + there);
            assertTrue(Files.size(root.resolve("downloaded")) > 0);
            cluster.ok("endpoint health" + there);
            cluster.ok("cert issue app --out " + root.resolve("app"));
            SecretOptionTest.assertFails("read-only proxy", cluster.run("cert renew " + root.resolve("app") + there));

            raiseAlarm(cluster, Long.parseUnsignedLong(id, 16));
            SecretOptionTest.assertFails("NOSPACE", cluster.run("endpoint health" + there));
        }
    }

    private static void raiseAlarm(SecureMembers cluster, long member) throws Exception {
        SSLContext tls = cluster.ring
                .issue(new CertifiedClient.Holder(), Instant.now(), Duration.ofDays(1))
                .context(_ -> {});
        List<URI> url = List.of(URI.create(cluster.members.getFirst().url()));
        try (var channel = new V3Channel(
                new EtcdAccess(url, () -> tls, null, new EtcdAccess.Limits(LIMIT, LIMIT, LIMIT, LIMIT)))) {
            var alarm = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(member)
                    .setAlarm(AlarmType.NOSPACE);
            assertInstanceOf(
                    V3Channel.Reply.Response.class, channel.call(alarm.build()).get());
        }
    }
}
