package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.membership.MemberInfo;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MemberHostsTest {
    @Test
    void slowLookupBlocksNoCallerAndIsShared() {
        InetAddress address = InetAddress.ofLiteral("127.0.0.2");
        CompletableFuture<Void> dns = new CompletableFuture<>();
        AtomicInteger lookups = new AtomicInteger();
        MemberHosts hosts = new MemberHosts(host -> {
            lookups.incrementAndGet();
            dns.join();
            if (host.equals("gone")) {
                throw new UnknownHostException(host);
            }
            return new InetAddress[] {address};
        });
        List<MemberInfo> members = List.of(
                new MemberInfo(1, "a", List.of("http://here:2380"), List.of()),
                new MemberInfo(2, "b", List.of("http://gone:2380"), List.of()));

        var fromMember = hosts.at(address, members);
        var fromElsewhere = hosts.at(InetAddress.ofLiteral("127.0.0.3"), members);
        assertFalse(fromMember.isDone());
        dns.complete(null);
        assertEquals(Set.of(1L), fromMember.join());
        assertEquals(Set.of(), fromElsewhere.join());
        assertEquals(2, lookups.get());
    }
}
