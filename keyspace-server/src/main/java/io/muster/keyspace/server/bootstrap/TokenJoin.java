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
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.JoinResult.Joined;
import io.muster.keyspace.server.bootstrap.JoinResult.Refused;
import io.muster.member.cluster.InitialCluster;
import io.muster.storage.RegistrationFile;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// A new member's way into a cluster through a token in an etcd that speaks gRPC. As in [DiscoveryJoin], it
/// registers, and waits until as many members have registered as the token requires.
///
/// Source: what members of etcd 3.6 ask, in the same order. This differs from etcd where a registration is
/// removed, which leads to a new listing, and where the etcd refuses the user, which no retry changes.
///
/// One object serves one call, on the calling thread. An interrupt ends it.
public final class TokenJoin implements AutoCloseable {
    private static final String STATUS_CHECK = "cluster status check";
    private static final String REGISTRATION = "register member itself";
    private static final String WAITING = "waiting for other nodes";

    private final EtcdClient client;
    private final Consumer<String> notice;
    private final Backoff backoff;
    private final PeerNotices peers;
    private final String service;
    private final String token;
    private final TokenErrors refusals;
    private final MemberInfo self;
    // Without a slash at its end, as etcd asks for it.
    private final Key members;

    /// @param tls for `https` endpoints
    /// @param notice gets each step as one line for the user
    /// @param self this member, whose id follows from the token
    public TokenJoin(
            ClusterSource.Token source, ClientTls tls, Sleeper sleeper, Consumer<String> notice, MemberInfo self) {
        DiscoveryEtcd etcd = source.etcd();
        this.client = connect(etcd, tls);
        this.notice = notice;
        this.backoff = new Backoff(sleeper, notice);
        this.peers = new PeerNotices(notice, self.hexId());
        this.service = etcd.toString();
        this.token = source.token();
        this.refusals = new TokenErrors(token);
        this.self = self;
        this.members = Key.of(TokenErrors.REGISTRY + token + "/members");
    }

    public static EtcdClient connect(DiscoveryEtcd etcd, ClientTls tls) {
        DiscoveryEtcd.Limits limits = etcd.limits();
        return new EtcdClient(new EtcdAccess(
                etcd.endpoints(),
                tls::context,
                etcd.user().isEmpty() ? null : new EtcdAccess.Login(etcd.user(), etcd.password()),
                new EtcdAccess.Limits(limits.connect(), limits.answer(), limits.silence(), limits.ping())));
    }

    /// Registers this member, and waits for the others.
    ///
    /// @param own as for [DiscoveryJoin#join]. It gets no ID from a full token, whose members may have run
    public JoinResult join(RegistrationFile own, RegistrationCheck check) throws InterruptedException {
        return run(() -> {
            RegisteredPeers roster = list();
            Optional<String> earlier = roster.first(own.ids());
            String id = earlier.orElse(self.hexId());
            if (earlier.isPresent()) {
                peers.resume(id);
            } else if (!roster.isComplete()) {
                Optional<Refused> refusal = check.refusal(roster.size());
                if (refusal.isPresent()) {
                    throw new Stop(refusal.get());
                }
                own.add(id);
                register();
                roster = list();
            }
            refuseIfFull(roster, id);
            return follow(roster);
        });
    }

    /// Waits until the founders are known without registering, as a proxy does.
    public JoinResult lookOn() throws InterruptedException {
        return run(() -> follow(list()));
    }

    /// See [DiscoveryJoin#peek].
    public Optional<InitialCluster> peek() throws InterruptedException {
        try {
            RegisteredPeers roster = list();
            return roster.isComplete() ? Optional.of(cluster(roster)) : Optional.empty();
        } catch (Stop _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private interface Way {
        RegisteredPeers take() throws InterruptedException, Stop;
    }

    private JoinResult run(Way way) throws InterruptedException {
        try {
            return new Joined(cluster(way.take()));
        } catch (Stop stop) {
            return stop.refused;
        }
    }

    private void refuseIfFull(RegisteredPeers roster, String id) throws Stop {
        if (roster.isComplete() && !roster.hasFounder(id)) {
            throw new Stop(refusals.clusterFull());
        }
    }

    private RegisteredPeers list() throws InterruptedException, Stop {
        List<KeyValue> size = range(refusals.sizeKey(), false).getKvsList();
        if (size.isEmpty()) {
            throw new Stop(refusals.sizeNotFound());
        }
        String text = size.getFirst().getValue().toStringUtf8();
        if (!text.matches("\\+?0*[1-9][0-9]{0,8}")) {
            throw new Stop(refusals.badSize(text));
        }
        RangeResponse listing = range(members.path(), true);
        List<Node> registrations = listing.getKvsList().stream()
                .flatMap(registration -> registration(registration).stream())
                .toList();
        return new RegisteredPeers(
                members,
                Integer.parseInt(text),
                registrations,
                listing.getHeader().getRevision());
    }

    private RangeResponse range(String key, boolean prefix) throws InterruptedException, Stop {
        RangeRequest question = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(prefix ? endOf(key) : ByteString.EMPTY)
                .build();
        return untilAnswered(STATUS_CHECK, () -> client.range(question));
    }

    private void register() throws InterruptedException, Stop {
        PutRequest registration = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(members.child(self.hexId()).path()))
                .setValue(ByteString.copyFromUtf8(InitialCluster.format(self)))
                .build();
        // The second of two equal ones changes nothing: the key keeps the revision that made it.
        untilAnswered(REGISTRATION, () -> client.put(registration));
    }

    private Optional<Node> registration(KeyValue registration) {
        String key = registration.getKey().toStringUtf8();
        String value = registration.getValue().toStringUtf8().strip();
        if (!value.contains("=")) {
            notice.accept("discovery: invalid peer info returned from discovery service: " + key + " is '" + value
                    + "', not name=peer-url");
            return Optional.empty();
        }
        return Optional.of(new Node(
                Key.of(key),
                value,
                false,
                null,
                0,
                List.of(),
                registration.getModRevision(),
                registration.getCreateRevision()));
    }

    /// Adds new registrations until the roster is complete.
    private RegisteredPeers follow(RegisteredPeers listed) throws InterruptedException, Stop {
        RegisteredPeers roster = listed;
        peers.announce(roster);
        while (!roster.isComplete()) {
            peers.waiting(roster);
            WatchCreateRequest question = WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(members.path()))
                    .setRangeEnd(endOf(members.path()))
                    .setStartRevision(roster.index() + 1)
                    .build();
            try (WatchCall watch = client.watch(question)) {
                roster = read(watch, roster);
            }
            peers.announce(roster);
        }
        peers.complete(roster);
        return roster;
    }

    /// The roster at the end of a watch, or with the first newcomers.
    private RegisteredPeers read(WatchCall watch, RegisteredPeers roster) throws InterruptedException, Stop {
        while (true) {
            switch (watch.next()) {
                case GrpcReply.Answer<WatchResponse> answer
                when answer.message().getCompactRevision() > 0 -> {
                    // The events from there on are forgotten.
                    return list();
                }
                case GrpcReply.Answer<WatchResponse> answer
                when answer.message().getCanceled() -> {
                    backoff.pause(WAITING, service, answer.message().getCancelReason());
                    return list();
                }
                case GrpcReply.Answer<WatchResponse> answer
                when answer.message().getEventsCount() > 0 -> {
                    return with(answer.message().getEventsList(), roster);
                }
                case GrpcReply.Answer<WatchResponse> _ -> {}
                case GrpcReply.Refused<WatchResponse> refused -> {
                    backoff.pause(WAITING, service, refused.refusal().text());
                    return roster;
                }
            }
        }
    }

    private RegisteredPeers with(List<Event> events, RegisteredPeers known) throws InterruptedException, Stop {
        RegisteredPeers roster = known;
        for (Event event : events) {
            if (event.getType() == Event.EventType.DELETE) {
                return list();
            }
            Optional<Node> newcomer = registration(event.getKv());
            if (newcomer.isPresent() && roster.has(newcomer.get().key().name())) {
                notice.accept("discovery: found duplicate peer from discovery service: "
                        + newcomer.get().key());
            } else if (newcomer.isPresent()) {
                roster = roster.with(newcomer.get());
            }
        }
        return new RegisteredPeers(
                members,
                roster.size(),
                roster.registrations(),
                events.getLast().getKv().getModRevision());
    }

    private InitialCluster cluster(RegisteredPeers complete) throws Stop {
        try {
            InitialCluster cluster = InitialCluster.parse(complete.text(), token);
            if (cluster.members().size() == complete.size()) {
                return cluster;
            }
        } catch (IllegalArgumentException e) {
            throw new Stop(refusals.badRegistration(Objects.requireNonNullElse(e.getMessage(), complete.text())));
        }
        throw new Stop(refusals.duplicateName(complete.text()));
    }

    private interface Question<A> {
        CompletableFuture<GrpcReply<A>> ask();
    }

    private <A> A untilAnswered(String step, Question<A> question) throws InterruptedException, Stop {
        while (true) {
            switch (reply(question.ask())) {
                case GrpcReply.Answer<A> answer -> {
                    return answer.message();
                }
                case GrpcReply.Refused<A> refused
                when isFinal(refused.refusal()) -> throw new Stop(refusals.rejected(refused.refusal()));
                case GrpcReply.Refused<A> refused ->
                    backoff.pause(step, service, refused.refusal().text());
            }
        }
    }

    private static <A> GrpcReply<A> reply(CompletableFuture<GrpcReply<A>> reply) throws InterruptedException {
        try {
            return reply.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a call to the discovery service broke", e.getCause());
        }
    }

    // A password that is wrong now will be wrong in four seconds.
    private static boolean isFinal(Refusal refusal) {
        return List.of(Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED, Code.UNIMPLEMENTED)
                .contains(refusal.code());
    }

    // No key here ends in the greatest byte, which UTF-8 does not have.
    private static ByteString endOf(String prefix) {
        byte[] end = ByteString.copyFromUtf8(prefix).toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    /// Ends the run from any depth.
    private static final class Stop extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Refused refused;

        Stop(Refused refused) {
            super(refused.problem(), null, false, false);
            this.refused = refused;
        }
    }
}
