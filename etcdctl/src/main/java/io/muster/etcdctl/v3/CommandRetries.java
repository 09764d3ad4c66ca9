package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.common.net.Deadline;
import io.muster.grpc.client.EtcdClient;
import io.muster.grpc.client.RetryPolicy;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply.Status;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The retry policy of etcdctl. A read is repeated until its timeout; a write only if the member certainly did not
/// apply it.
final class CommandRetries implements RetryPolicy<CallFailure> {
    static final Duration PAUSE = Duration.ofMillis(100);

    // By name, so that a command loads no other request's class.
    private static final Set<String> REPEATABLE = Set.of(
            "RangeRequest",
            "LeaseKeepAliveRequest",
            "LeaseTimeToLiveRequest",
            "LeaseLeasesRequest",
            "MemberListRequest",
            "StatusRequest",
            "HashKVRequest",
            "AlarmRequest",
            "AuthenticateRequest",
            "AuthStatusRequest",
            "AuthUserGetRequest",
            "AuthUserListRequest",
            "AuthRoleGetRequest",
            "AuthRoleListRequest");
    private static final Set<String> LEADERLESS =
            Set.of("StatusRequest", "HashKVRequest", "DefragmentRequest", "SnapshotRequest", "MemberListRequest");

    private final EtcdClient client;
    private final V3Options options;
    private final List<String> urls;
    private final Message request;
    private final Duration timeout;
    private final boolean patient;

    // Why the members of the current round are unreachable, and whether all accepted a connection.
    private final List<String> reasons = new ArrayList<>();
    private boolean accepted;
    private Deadline end = Deadline.NONE;
    private int attempts;
    private int connected;
    private boolean stream;

    /// @param patient whether to wait even if all members accept connections but speak no gRPC
    CommandRetries(
            EtcdClient client,
            V3Options options,
            List<String> urls,
            Message request,
            Duration timeout,
            boolean patient) {
        this.client = client;
        this.options = options;
        this.urls = urls;
        this.request = request;
        this.timeout = timeout;
        this.patient = patient;
    }

    <A extends Message> A call(Class<A> type) throws CallFailure, InterruptedException {
        requireAtMost(options.maxRequestBytes(), request, "trying to send");
        Message response = client.call(request, this);
        requireAtMost(options.maxResponseBytes(), response, "grpc: received");
        return type.cast(response);
    }

    <A extends Message> V3Stream<A> open(Class<A> type) throws CallFailure, InterruptedException {
        stream = true;
        return new V3Stream<>(client.open(request, this), type, () -> client.abandon(connected));
    }

    @Override
    public String logIn(AuthenticateRequest login) throws CallFailure, InterruptedException {
        try {
            return new CommandRetries(client, options, urls, login, timeout, patient)
                    .call(AuthenticateResponse.class)
                    .getToken();
        } catch (CallFailure e) {
            if (e.is("etcdserver: authentication is not enabled")) {
                return "";
            }
            throw e.atLogin();
        }
    }

    @Override
    public int begin(int preferred) {
        attempts++;
        if (attempts == 1) {
            // Every endpoint is tried once in any case, but no further round may outlast the user's timeout.
            end = Deadline.in(options.hasCommandTimeout() ? timeout : timeout.plus(options.dialTimeout()));
        }
        reasons.clear();
        return preferred;
    }

    @Override
    public Duration connectTimeout() {
        return options.dialTimeout();
    }

    @Override
    public void unreachable(int member, Unreachable cause) throws CallFailure, InterruptedException {
        accepted = cause.accepted() && (accepted || reasons.isEmpty());
        reasons.add(urls.get(member)
                + (cause.accepted() ? ": gRPC handshake failed: " : ": ")
                + options.contexts().explain(cause.reason(), cause.failure()));
        if (reasons.size() < urls.size()) {
            return;
        }
        if (end.hasPassed() || (accepted && !patient)) {
            throw CallFailure.unreachable(String.join("; ", reasons), accepted);
        }
        reasons.clear();
        Thread.sleep(PAUSE.multipliedBy(2));
    }

    @Override
    public V3Channel.Options sending(int member, String token) {
        connected = member;
        // The timeout excludes the first connection, during which Java loads most of its classes.
        if (attempts == 1) {
            end = Deadline.in(timeout);
        }
        options.debug(name() + " to " + urls.get(member));
        // A member that is cut off from the others must leave time to try them.
        boolean requireLeader = (stream || urls.size() > 1) && needsLeader();
        return new V3Channel.Options(
                token.isEmpty() ? options.token() : token,
                requireLeader,
                stream ? timeout : left(),
                name().equals("AuthEnableRequest") && options.isApiUnchosen());
    }

    @Override
    public boolean renewsToken(Status status, boolean cached) {
        return CallFailure.of(status).wantsNewToken();
    }

    @Override
    public void failed(int member, Status status) throws CallFailure, InterruptedException {
        boolean repeatable = REPEATABLE.contains(name());
        CallFailure failure =
                repeatable ? CallFailure.of(status) : CallFailure.of(status).ofWrite();
        if (!failure.isTransient() && !failure.wantsOtherMember()) {
            throw failure;
        }
        client.abandon(member);
        boolean mayRepeat =
                failure.wantsOtherMember() ? failure.is(CallFailure.NO_LEADER) || attempts < urls.size() : repeatable;
        if (!mayRepeat || left().compareTo(PAUSE.multipliedBy(2)) < 0) {
            throw failure;
        }
        Thread.sleep(PAUSE);
    }

    private static void requireAtMost(long limit, Message message, String action) throws CallFailure {
        if (limit > 0 && message.getSerializedSize() > limit) {
            throw CallFailure.of(new Status(
                    "RESOURCE_EXHAUSTED",
                    action + " message larger than max (" + message.getSerializedSize() + " vs. " + limit + ")"));
        }
    }

    private boolean needsLeader() {
        return !LEADERLESS.contains(name()) && !(request instanceof RangeRequest range && range.getSerializable());
    }

    private Duration left() {
        return Duration.ofNanos(end.endNanos() - System.nanoTime());
    }

    private String name() {
        return request.getClass().getSimpleName();
    }
}
