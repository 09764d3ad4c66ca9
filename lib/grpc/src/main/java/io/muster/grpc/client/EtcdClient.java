package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A client of the v3 API, with login and failover. Calls go to one member until it fails. Thread-safe.
///
/// The methods without a [RetryPolicy] try each member once, and repeat no write that was sent. Their futures do not
/// fail: when no member responds, the reply is a refusal with the code `UNAVAILABLE`.
public final class EtcdClient implements AutoCloseable {
    private final EtcdAccess access;
    private final List<V3Channel> channels = new ArrayList<>();
    private final AtomicInteger preferred = new AtomicInteger();
    // Null before a login, and empty while authentication is disabled.
    private volatile @Nullable String token;

    public EtcdClient(EtcdAccess access) {
        this.access = access;
        for (URI endpoint : access.endpoints()) {
            channels.add(new V3Channel(access, endpoint));
        }
    }

    public CompletableFuture<GrpcReply<RangeResponse>> range(RangeRequest request) {
        return new OnePass(this, access, true).call(request, RangeResponse.class);
    }

    public CompletableFuture<GrpcReply<PutResponse>> put(PutRequest request) {
        return new OnePass(this, access, false).call(request, PutResponse.class);
    }

    public CompletableFuture<GrpcReply<TxnResponse>> txn(TxnRequest request) {
        return new OnePass(this, access, false).call(request, TxnResponse.class);
    }

    /// Begins a watch, whose first response tells whether it was accepted.
    public WatchCall watch(WatchCreateRequest create) throws InterruptedException {
        OnePass policy = new OnePass(this, access, false);
        // No error tells a watch that its token is outdated.
        String login = policy.newTokenOrNone();
        int member = preferred.get();
        WatchRequest request =
                WatchRequest.newBuilder().setCreateRequest(create).build();
        return new WatchCall(
                channels.get(member).open(request, policy.sending(member, login)), end -> policy.refused(member, end));
    }

    /// Calls the method that takes this request. It is sent only on an established connection.
    public <X extends Exception> Message call(Message request, RetryPolicy<X> policy) throws X, InterruptedException {
        boolean logsIn = access.login() != null && !(request instanceof AuthenticateRequest);
        boolean cached = token != null;
        boolean mayRenew = logsIn;
        while (true) {
            String known = logsIn ? token : "";
            String login = known == null ? logIn(policy) : known;
            int member = connect(policy);
            Reply reply = channels.get(member).call(request, policy.sending(member, login));
            if (reply instanceof Reply.Response response) {
                return response.message();
            }
            if (mayRenew && policy.renewsToken((Reply.Status) reply, cached)) {
                mayRenew = false;
                token = null;
            } else {
                policy.failed(member, (Reply.Status) reply);
            }
        }
    }

    /// Opens the stream that takes this request. It gets a new token, because it cannot be repeated.
    public <X extends Exception> V3Channel.Call open(Message request, RetryPolicy<X> policy)
            throws X, InterruptedException {
        token = null;
        String login = logIn(policy);
        int member = connect(policy);
        return channels.get(member).open(request, policy.sending(member, login));
    }

    /// Prefers the next member, unless another call has already left this one.
    public void abandon(int member) {
        preferred.compareAndSet(member, after(member));
    }

    @Override
    public void close() {
        for (V3Channel channel : channels) {
            channel.close();
        }
    }

    int after(int member) {
        return (member + 1) % channels.size();
    }

    <X extends Exception> String logIn(RetryPolicy<X> policy) throws X, InterruptedException {
        EtcdAccess.Login user = access.login();
        if (user == null) {
            return "";
        }
        String issued = policy.logIn(AuthenticateRequest.newBuilder()
                .setName(user.name())
                .setPassword(user.password())
                .build());
        token = issued;
        return issued;
    }

    private <X extends Exception> int connect(RetryPolicy<X> policy) throws X, InterruptedException {
        for (int member = policy.begin(preferred.get()); ; member = after(member)) {
            Optional<Unreachable> cause = channels.get(member).connect(policy.connectTimeout());
            if (cause.isEmpty()) {
                return member;
            }
            abandon(member);
            policy.unreachable(member, cause.get());
        }
    }
}
