package io.muster.keyspace.server.bootstrap;

import io.muster.http.client.WebClient;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.token.TokenState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The protocol of a discovery URL. Source: `discovery_protocol.md` of etcd 2.3.
public final class UrlTransport implements TokenTransport {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final WebClient http;
    private final DiscoveryClient client;
    private final DiscoveryUrl url;
    private final UrlErrors errors;
    // The token's key at the service, which only a listing shows.
    private @Nullable Key directory;

    /// Creates a transport, which connects with its first request.
    ///
    /// @param http closed together with this
    public UrlTransport(WebClient http, DiscoveryUrl url) {
        this.http = http;
        this.client = new DiscoveryClient(http, TIMEOUT);
        this.url = url;
        this.errors = new UrlErrors(url.spelling());
    }

    @Override
    public TokenReply list() throws InterruptedException {
        DiscoveryAnswer first = client.get(url.size());
        if (!(first instanceof DiscoveryAnswer.Done size)) {
            return first instanceof DiscoveryAnswer.TimedOut(String reason)
                    ? new TokenReply.Unavailable(reason, true)
                    : failure(first);
        }
        DiscoveryAnswer second = client.get(url.listing());
        if (!(second instanceof DiscoveryAnswer.Done listing)) {
            return failure(second);
        }
        String text = String.valueOf(size.event().node().value());
        if (text.equals(TokenState.CLOSED)) {
            return new TokenReply.Unavailable("a cluster is rebuilding the token", false);
        }
        if (!text.matches("0*[1-9][0-9]{0,8}")) {
            return new TokenReply.Refused(errors.badSize(text));
        }
        directory = listing.event().node().key();
        List<RegisteredPeers.Entry> entries = listing.event().node().nodes().stream()
                .filter(node -> !node.key().isHidden())
                .sorted(Comparator.comparingLong(Node::createdIndex))
                .map(UrlTransport::entry)
                .toList();
        return new TokenReply.Listed(new RegisteredPeers(Integer.parseInt(text), entries, listing.index()));
    }

    @Override
    public TokenReply register(MemberInfo self) throws InterruptedException {
        DiscoveryAnswer answer = client.put(url.creation(self.hexId()), InitialCluster.format(self));
        if (answer instanceof DiscoveryAnswer.Denied denied && denied.is(DiscoveryAnswer.Denied.KEY_EXISTS)) {
            return new TokenReply.Exists();
        }
        if (!(answer instanceof DiscoveryAnswer.Done done)) {
            return failure(answer);
        }
        // In a service of several members, one that lags behind may respond to the next listing.
        DiscoveryAnswer arrival =
                client.await(url.arrival(self.hexId(), done.event().node().createdIndex()), Optional.empty());
        return arrival instanceof DiscoveryAnswer.Missing ? failure(arrival) : new TokenReply.Registered();
    }

    @Override
    public TokenReply watch(RegisteredPeers known, Optional<Duration> limit) throws InterruptedException {
        return switch (client.await(url.nextArrival(known.index() + 1), limit)) {
            case DiscoveryAnswer.Done(Event event, long _) -> {
                Key key = event.node().key();
                yield event.created() && key.parent().equals(directory) && !key.isHidden() && !known.has(key.name())
                        ? new TokenReply.Listed(known.with(
                                List.of(entry(event.node())), event.node().modifiedIndex()))
                        : new TokenReply.Outdated();
            }
            case DiscoveryAnswer.Denied denied
            when denied.is(DiscoveryAnswer.Denied.EVENT_INDEX_CLEARED) -> new TokenReply.Outdated();
            case DiscoveryAnswer.TimedOut _ -> new TokenReply.Outdated();
            case DiscoveryAnswer other -> failure(other);
        };
    }

    @Override
    public void close() {
        http.close();
    }

    private static RegisteredPeers.Entry entry(Node node) {
        return new RegisteredPeers.Entry(node.key().name(), Objects.requireNonNullElse(node.value(), ""));
    }

    private TokenReply failure(DiscoveryAnswer answer) {
        return switch (answer) {
            case DiscoveryAnswer.Denied denied ->
                new TokenReply.Refused(
                        denied.is(DiscoveryAnswer.Denied.KEY_NOT_FOUND)
                                ? errors.unknownToken(denied)
                                : errors.rejected(denied));
            case DiscoveryAnswer.Foreign foreign -> new TokenReply.Refused(errors.badEndpoint(foreign.what()));
            case DiscoveryAnswer.Missing missing -> TokenReply.ofTemporary(missing.reason());
            case DiscoveryAnswer.Done _ -> throw new IllegalArgumentException("a success is no failure");
        };
    }
}
