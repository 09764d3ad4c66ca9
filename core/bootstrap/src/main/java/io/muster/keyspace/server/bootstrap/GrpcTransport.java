package io.muster.keyspace.server.bootstrap;

import com.google.protobuf.ByteString;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.EtcdClient;
import io.muster.grpc.client.WatchCall;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.host.process.StartFailure;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.Key;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.token.TokenState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// The protocol of a token in an etcd that speaks gRPC. Only a server with such a token loads this class,
/// and with it the library. Source: what members of etcd 3.6 ask, in the same order.
public final class GrpcTransport implements TokenTransport {
    private final EtcdClient client;
    private final Consumer<String> notice;
    private final TokenErrors errors;
    // Without a slash at its end, as etcd asks for it.
    private final String members;

    private GrpcTransport(ClusterSource.Token source, Consumer<String> notice) throws StartFailure {
        this.client = connect(source.etcd());
        this.notice = notice;
        this.errors = new TokenErrors(source.token());
        this.members =
                Key.of(TokenErrors.REGISTRY + source.token() + "/members").path();
    }

    /// Returns the interface, so that verifying a caller does not load this class.
    ///
    /// @param notice gets each line for the user
    /// @throws StartFailure when the TLS files are unusable
    public static TokenTransport open(ClusterSource.Token source, Consumer<String> notice) throws StartFailure {
        return new GrpcTransport(source, notice);
    }

    /// A client for the etcd, which the caller must close.
    public static EtcdClient connect(DiscoveryEtcd etcd) throws StartFailure {
        ClientTls tls = etcd.clientTls();
        DiscoveryEtcd.Limits limits = etcd.limits();
        return new EtcdClient(new EtcdAccess(
                etcd.endpoints(),
                tls::context,
                etcd.user().isEmpty() ? null : new EtcdAccess.Login(etcd.user(), etcd.password()),
                new EtcdAccess.Limits(limits.connect(), limits.answer(), limits.silence(), limits.ping())));
    }

    @Override
    public TokenReply list() throws InterruptedException {
        GrpcReply<RangeResponse> first = range(errors.sizeKey(), ByteString.EMPTY);
        if (!(first instanceof GrpcReply.Answer<RangeResponse> size)) {
            return failure(first);
        }
        if (size.message().getKvsCount() == 0) {
            return new TokenReply.Refused(errors.sizeNotFound());
        }
        String text = size.message().getKvs(0).getValue().toStringUtf8();
        if (text.equals(TokenState.CLOSED)) {
            return new TokenReply.Unavailable("a cluster is rebuilding the token", false);
        }
        if (!text.matches("\\+?0*[1-9][0-9]{0,8}")) {
            return new TokenReply.Refused(errors.badSize(text));
        }
        GrpcReply<RangeResponse> second = range(members, endOf(members));
        if (!(second instanceof GrpcReply.Answer<RangeResponse> listing)) {
            return failure(second);
        }
        List<RegisteredPeers.Entry> entries = listing.message().getKvsList().stream()
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .flatMap(registration -> entry(registration).stream())
                .toList();
        return new TokenReply.Listed(new RegisteredPeers(
                Integer.parseInt(text), entries, listing.message().getHeader().getRevision()));
    }

    // The second of two equal registrations changes nothing: the key keeps the revision that made it.
    @Override
    public TokenReply register(MemberInfo self) throws InterruptedException {
        var reply = await(client.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(members + "/" + self.hexId()))
                .setValue(ByteString.copyFromUtf8(InitialCluster.format(self)))
                .build()));
        return reply instanceof GrpcReply.Answer<?> ? new TokenReply.Registered() : failure(reply);
    }

    @Override
    public TokenReply watch(RegisteredPeers known, Optional<Duration> limit) throws InterruptedException {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(members))
                .setRangeEnd(endOf(members))
                .setStartRevision(known.index() + 1)
                .build();
        try (WatchCall watch = client.watch(request)) {
            while (true) {
                Optional<GrpcReply<WatchResponse>> next =
                        limit.isPresent() ? watch.next(limit.get()) : Optional.of(watch.next());
                if (next.isEmpty()) {
                    return new TokenReply.Outdated();
                }
                if (next.get() instanceof GrpcReply.Refused<WatchResponse> refused) {
                    return new TokenReply.Unavailable(refused.refusal().text(), false);
                }
                WatchResponse response = ((GrpcReply.Answer<WatchResponse>) next.get()).message();
                if (response.getCompactRevision() > 0) {
                    return new TokenReply.Outdated();
                }
                if (response.getCanceled()) {
                    return new TokenReply.Unavailable(response.getCancelReason(), false);
                }
                if (response.getEventsCount() > 0) {
                    return with(known, response.getEventsList());
                }
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private TokenReply with(RegisteredPeers known, List<Event> events) {
        RegisteredPeers roster = known;
        for (Event event : events) {
            Optional<RegisteredPeers.Entry> newcomer =
                    event.getType() == Event.EventType.DELETE ? Optional.empty() : entry(event.getKv());
            if (newcomer.isPresent() && roster.has(newcomer.get().id())) {
                notice.accept("discovery: found duplicate peer from discovery service: "
                        + event.getKv().getKey().toStringUtf8());
            }
            if (newcomer.isEmpty() || roster.has(newcomer.get().id())) {
                return new TokenReply.Outdated();
            }
            roster = roster.with(List.of(newcomer.get()), event.getKv().getModRevision());
        }
        return new TokenReply.Listed(roster);
    }

    private Optional<RegisteredPeers.Entry> entry(KeyValue registration) {
        String key = registration.getKey().toStringUtf8();
        String value = registration.getValue().toStringUtf8().strip();
        if (!value.contains("=")) {
            notice.accept("discovery: invalid peer info returned from discovery service: " + key + " is '" + value
                    + "', not name=peer-url");
            return Optional.empty();
        }
        return Optional.of(new RegisteredPeers.Entry(Key.of(key).name(), value));
    }

    private GrpcReply<RangeResponse> range(String key, ByteString end) throws InterruptedException {
        return await(client.range(RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(end)
                .build()));
    }

    private static <A> GrpcReply<A> await(CompletableFuture<GrpcReply<A>> reply) throws InterruptedException {
        try {
            return reply.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a call to the discovery service broke", e.getCause());
        }
    }

    // A password that is wrong now will be wrong in four seconds.
    private TokenReply failure(GrpcReply<?> reply) {
        Refusal refusal = ((GrpcReply.Refused<?>) reply).refusal();
        return List.of(Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED)
                        .contains(refusal.code())
                ? new TokenReply.Refused(errors.rejected(refusal.text()))
                : TokenReply.ofTemporary(refusal.text());
    }

    // No key here ends in the greatest byte, which UTF-8 does not have.
    private static ByteString endOf(String prefix) {
        byte[] end = ByteString.copyFromUtf8(prefix).toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }
}
