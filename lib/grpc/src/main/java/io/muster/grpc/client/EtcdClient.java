package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.common.net.Deadline;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A client of the v3 API, with login and failover. Calls go to one member until it fails. Thread-safe.
///
/// The methods without a [RetryPolicy] try each member once, and repeat no write that was sent. Their futures do not
/// fail: when no member responds, the reply is a refusal with the code `UNAVAILABLE`.
public final class EtcdClient implements AutoCloseable {
    private static final Duration HEAD_START = Duration.ofMillis(250);
    private static final Duration POLL = Duration.ofMillis(10);

    private final EtcdAccess access;
    private final Duration headStart;
    private final List<V3Channel> channels = new ArrayList<>();
    private final AtomicInteger preferred = new AtomicInteger();
    // Null before a login, and empty while authentication is disabled.
    private volatile @Nullable String token;

    /// An attempt to connect to a member.
    private record Dial(CallMultiplexer connection, Deadline end) {
        boolean isPending() {
            return connection.isConnecting() && !end.hasPassed();
        }

        /// Empty if the connection is ready by then.
        Optional<Unreachable> await(Deadline limit) throws InterruptedException {
            return connection.awaitReady(end.earlier(limit));
        }
    }

    public EtcdClient(EtcdAccess access) {
        this(access, HEAD_START);
    }

    /// @param headStart how long to wait for a connection before the other members are tried as well
    EtcdClient(EtcdAccess access, Duration headStart) {
        this.access = access;
        this.headStart = headStart;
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
        BitSet failed = new BitSet();
        while (true) {
            String known = logsIn ? token : "";
            String login = known == null ? logIn(policy) : known;
            int member = connect(policy, failed);
            Reply reply = channels.get(member).call(request, policy.sending(member, login));
            if (reply instanceof Reply.Response response) {
                return response.message();
            }
            if (mayRenew && policy.renewsToken((Reply.Status) reply, cached)) {
                mayRenew = false;
                token = null;
            } else {
                failed.set(member);
                policy.failed(member, (Reply.Status) reply);
            }
        }
    }

    /// Opens the stream that takes this request. It gets a new token, because it cannot be repeated.
    public <X extends Exception> V3Channel.Call open(Message request, RetryPolicy<X> policy)
            throws X, InterruptedException {
        token = null;
        String login = logIn(policy);
        int member = connect(policy, new BitSet());
        return channels.get(member).open(request, policy.sending(member, login));
    }

    /// The position of the member at which the next call starts.
    public int preferred() {
        return preferred.get();
    }

    /// Starts the next call at this member.
    public void prefer(int member) {
        preferred.set(member);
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

    /// The policy learns of unreachable members in their order, even if they were tried at once.
    ///
    /// @param failed the members that have failed this call, and so must wait for their turn
    private <X extends Exception> int connect(RetryPolicy<X> policy, BitSet failed) throws X, InterruptedException {
        int first = policy.begin(preferred.get());
        Map<Integer, Dial> round = new HashMap<>();
        for (int member = first; ; member = after(member)) {
            if (member == first) {
                round.clear();
            }
            Dial own = dial(member, round, policy);
            var _ = own.await(Deadline.in(headStart));
            while (own.isPending()) {
                for (int other = after(member); other != first; other = after(other)) {
                    if (!failed.get(other)
                            && dial(other, round, policy)
                                    .await(Deadline.in(Duration.ZERO))
                                    .isEmpty()) {
                        prefer(other);
                        return other;
                    }
                }
                var _ = own.await(Deadline.in(POLL));
            }
            Optional<Unreachable> cause = own.await(Deadline.NONE);
            if (cause.isEmpty()) {
                return member;
            }
            abandon(member);
            policy.unreachable(member, cause.get());
        }
    }

    private Dial dial(int member, Map<Integer, Dial> round, RetryPolicy<?> policy) {
        Dial dial = round.get(member);
        if (dial == null) {
            dial = new Dial(channels.get(member).connection(), Deadline.in(policy.connectTimeout()));
            round.put(member, dial);
        }
        return dial;
    }
}
