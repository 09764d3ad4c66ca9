package io.muster.api.v2;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.muster.keyspace.membership.MemberInfo;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Finds the members that run at an address. Names are resolved in the background, once for all requests, so slow
/// DNS holds no thread that serves clients.
final class MemberHosts {
    private static final Duration REFRESH = Duration.ofSeconds(30);

    // Longer than Zincati's retry interval, so that a retry finds the result of a lookup that was too slow.
    private static final Duration EXPIRY = Duration.ofMinutes(15);

    private static final int URLS_MAX = 1_000;

    /// A blocking DNS lookup.
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final AsyncLoadingCache<String, List<InetAddress>> addresses;

    MemberHosts(Resolver resolver) {
        // Platform threads, because the system's resolver would block the carrier of a virtual one.
        this.addresses = Caffeine.newBuilder()
                .executor(task ->
                        Thread.ofPlatform().name("member lookup").daemon().start(task))
                .maximumSize(URLS_MAX)
                .refreshAfterWrite(REFRESH)
                .expireAfterWrite(EXPIRY)
                .buildAsync(url -> resolve(resolver, url));
    }

    /// The IDs of the members that have a peer URL at the address.
    CompletableFuture<Set<Long>> at(InetAddress address, List<MemberInfo> members) {
        List<String> urls =
                members.stream().flatMap(member -> member.peerUrls().stream()).toList();
        return addresses.getAll(urls).thenApply(resolved -> {
            Set<Long> ids = new HashSet<>();
            for (MemberInfo member : members) {
                if (member.peerUrls().stream()
                        .anyMatch(url -> resolved.getOrDefault(url, List.of()).contains(address))) {
                    ids.add(member.id());
                }
            }
            return ids;
        });
    }

    private static List<InetAddress> resolve(Resolver resolver, String url) {
        try {
            String host = URI.create(url).getHost();
            return host == null ? List.of() : List.of(resolver.resolve(host));
        } catch (UnknownHostException | IllegalArgumentException _) {
            // No client connects from a host without an address.
            return List.of();
        }
    }
}
