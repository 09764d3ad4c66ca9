package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.fixture.DnsResponder;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DnsProxyTest {
    private static final String DOMAIN = "--discovery-srv=example.com";

    @Test
    void onlyAMemberMustBeInTheRecords(@TempDir Path root) throws Exception {
        try (DnsResponder dns = new DnsResponder();
                Servers servers = new Servers(root)) {
            Place member = servers.place("member");
            dns.with("_etcd-server._tcp.example.com", 0, "127.0.0.1", member.peer());
            var _ = servers.start(member, DOMAIN);
            Place proxy = servers.place("proxy");

            var _ = servers.startProxy(proxy, "--proxy=on", DOMAIN);

            Eventually.await("a write through the proxy", () -> servers.put(proxy, "/k", "v") / 100 == 2);
            StartFailure refusal =
                    assertThrows(StartFailure.class, () -> servers.start(servers.place("stranger"), DOMAIN));
            assertTrue(String.valueOf(refusal.getMessage()).contains("cannot find local etcd member"));
        }
    }
}
