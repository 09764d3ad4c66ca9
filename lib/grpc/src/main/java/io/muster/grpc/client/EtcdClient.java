package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A client of any etcd that speaks gRPC. May be used from any thread.
///
/// A call goes to the member that answered last, or to the next one if that cannot be reached. A read is
/// repeated elsewhere even when an answer breaks off; a write is not, since it may have been made. The futures
/// do not fail: when no member answers, the reply is a refusal with [Code#UNAVAILABLE].
public final class EtcdClient implements AutoCloseable {
    private static final String WITHOUT_USERS = "authentication is not enabled";
    private static final String OUTDATED = "revision of auth store is old";

    private final EtcdAccess access;
    private final List<V3Channel> routes;
    private final AtomicInteger preferred = new AtomicInteger();
    // Null before the first login.
    private volatile @Nullable String token;

    private record Call<A>(Message question, Class<A> answer, boolean repeatable) {}

    public EtcdClient(EtcdAccess access) {
        this.access = access;
        this.routes = access.endpoints().stream()
                .map(endpoint -> new V3Channel(access, endpoint))
                .toList();
    }

    public CompletableFuture<GrpcReply<RangeResponse>> range(RangeRequest question) {
        return begin(new Call<>(question, RangeResponse.class, true));
    }

    public CompletableFuture<GrpcReply<PutResponse>> put(PutRequest question) {
        return begin(new Call<>(question, PutResponse.class, false));
    }

    public CompletableFuture<GrpcReply<TxnResponse>> txn(TxnRequest question) {
        return begin(new Call<>(question, TxnResponse.class, false));
    }

    /// Begins a watch, whose first answer tells whether it was accepted.
    public WatchCall watch(WatchCreateRequest question) throws InterruptedException {
        // No error tells a watch that its token is outdated.
        String login = access.login() == null ? "" : logIn() instanceof GrpcReply.Answer<String> a ? a.message() : "";
        V3Channel route = routes.get(preferred.get());
        WatchRequest request =
                WatchRequest.newBuilder().setCreateRequest(question).build();
        return new WatchCall(route.open(request, options(login)), end -> refused(route, end));
    }

    @Override
    public void close() {
        routes.forEach(V3Channel::close);
    }

    private <A> CompletableFuture<GrpcReply<A>> begin(Call<A> call) {
        return CompletableFuture.supplyAsync(() -> ask(call), Thread.ofVirtual().name("etcd call")::start);
    }

    private <A> GrpcReply<A> ask(Call<A> call) {
        if (access.login() == null) {
            return ask(call, "");
        }
        String known = token;
        if (known != null) {
            GrpcReply<A> reply = ask(call, known);
            if (!(reply instanceof GrpcReply.Refused<A> refused) || !isOutdated(refused.refusal())) {
                return reply;
            }
        }
        return switch (logIn()) {
            case GrpcReply.Answer<String> login -> ask(call, login.message());
            case GrpcReply.Refused<String> refused -> new GrpcReply.Refused<>(refused.refusal());
        };
    }

    private GrpcReply<String> logIn() {
        EtcdAccess.Login login = Objects.requireNonNull(access.login());
        AuthenticateRequest question = AuthenticateRequest.newBuilder()
                .setName(login.name())
                .setPassword(login.password())
                .build();
        return switch (ask(new Call<>(question, AuthenticateResponse.class, true), "")) {
            case GrpcReply.Answer<AuthenticateResponse> answer ->
                remember(answer.message().getToken());
            case GrpcReply.Refused<AuthenticateResponse> refused
            when refused.refusal().text().endsWith(WITHOUT_USERS) -> remember("");
            case GrpcReply.Refused<AuthenticateResponse> refused -> new GrpcReply.Refused<>(refused.refusal());
        };
    }

    private GrpcReply<String> remember(String login) {
        token = login;
        return GrpcReply.of(login);
    }

    private static boolean isOutdated(Refusal refusal) {
        return refusal.code() == Code.UNAUTHENTICATED || refusal.text().endsWith(OUTDATED);
    }

    private <A> GrpcReply<A> ask(Call<A> call, String login) {
        int first = preferred.get();
        for (int i = 1; ; i++) {
            V3Channel route = routes.get((first + i - 1) % routes.size());
            Optional<Unreachable> unreachable;
            Reply reply;
            try {
                unreachable = route.connect(access.limits().answer());
                reply = unreachable.isPresent()
                        ? new Reply.Status("UNAVAILABLE", unreachable.get().reason())
                        : route.call(call.question(), options(login));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return GrpcReply.refuse(Code.CANCELLED, "interrupted");
            }
            if (reply instanceof Reply.Response(var message)) {
                return GrpcReply.of(call.answer().cast(message));
            }
            GrpcReply.Refused<A> refused = refused(route, (Reply.Status) reply);
            boolean answered = refused.refusal().code() != Code.UNAVAILABLE;
            if (answered || i == routes.size() || !(call.repeatable() || unreachable.isPresent())) {
                return refused;
            }
        }
    }

    private V3Channel.Options options(String login) {
        return new V3Channel.Options(login, false, access.limits().answer());
    }

    private <A> GrpcReply.Refused<A> refused(V3Channel route, Reply.Status status) {
        Code code = Code.valueOf(status.code());
        if (code != Code.UNAVAILABLE) {
            return new GrpcReply.Refused<>(new Refusal(code, status.text()));
        }
        int now = preferred.get();
        if (routes.get(now) == route) {
            preferred.compareAndSet(now, (now + 1) % routes.size());
        }
        return new GrpcReply.Refused<>(
                new Refusal(Code.UNAVAILABLE, "no answer from " + route.endpoint() + ": " + status.text()));
    }
}
