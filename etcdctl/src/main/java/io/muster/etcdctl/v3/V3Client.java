package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.v3.V3Members.Link;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client of the v3 API, with login and failover. Thread-safe.
///
/// A request is sent only on an established connection. A read is repeated until its timeout; a write only if the
/// member certainly did not apply it.
public final class V3Client implements AutoCloseable {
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

    private final V3Options options;
    private final V3Members members;

    // Null before a login, and empty while authentication is disabled.
    private volatile @Nullable String token;

    V3Client(V3Options options, List<String> endpoints) throws CommandFailure {
        this.options = options;
        this.members = new V3Members(options, endpoints);
    }

    /// Calls the method that takes this request, within the command timeout.
    public <A extends Message> A call(Message request, Class<A> type) throws CallFailure, InterruptedException {
        return call(request, type, options.commandTimeout());
    }

    public <A extends Message> A call(Message request, Class<A> type, Duration timeout)
            throws CallFailure, InterruptedException {
        return type.cast(call(request, timeout, true));
    }

    /// Like [#call], but fails at once if the members speak no gRPC, for a caller that can use HTTP instead.
    public <A extends Message> A probe(Message request, Class<A> type) throws CallFailure, InterruptedException {
        return type.cast(call(request, options.commandTimeout(), false));
    }

    /// Opens the stream that takes this request, and sends it.
    public <A extends Message> V3Stream<A> open(Message request, Class<A> type)
            throws CallFailure, InterruptedException {
        return open(request, type, true);
    }

    /// Like [#open], but fails at once if the members speak no gRPC.
    public <A extends Message> V3Stream<A> probeStream(Message request, Class<A> type)
            throws CallFailure, InterruptedException {
        return open(request, type, false);
    }

    @Override
    public void close() {
        members.close();
    }

    /// Whether the member reports version 3.4, whose etcdctl has a different output in two places.
    boolean isVersion34() throws InterruptedException {
        try {
            return call(StatusRequest.getDefaultInstance(), StatusResponse.class)
                    .getVersion()
                    .startsWith("3.4.");
        } catch (CallFailure e) {
            return false;
        }
    }

    private <A extends Message> V3Stream<A> open(Message request, Class<A> type, boolean patient)
            throws CallFailure, InterruptedException {
        Duration timeout = options.commandTimeout();
        // A stream is not repeated with a new token.
        token = null;
        String login = token(timeout, patient);
        Link link = members.connect(Deadline.in(timeout.plus(options.dialTimeout())), patient);
        options.debug(name(request) + " to " + link.url());
        var call = link.channel().open(request, new V3Channel.Options(login, needsLeader(request), timeout));
        return new V3Stream<>(call, type, () -> members.abandon(link));
    }

    private Message call(Message request, Duration timeout, boolean patient) throws CallFailure, InterruptedException {
        boolean logsIn = options.credentials() != null && !name(request).equals("AuthenticateRequest");
        boolean renewed = false;
        Deadline end = null;
        for (int attempt = 1; ; attempt++) {
            String login = logsIn ? token(timeout, patient) : "";
            Link link = members.connect(end == null ? Deadline.in(timeout.plus(options.dialTimeout())) : end, patient);
            // The timeout excludes the first connection, during which Java loads most of its classes.
            end = end == null ? Deadline.in(timeout) : end;
            options.debug(name(request) + " to " + link.url());
            // A member that is cut off from the others must leave time to try them.
            boolean requireLeader = members.size() > 1 && needsLeader(request);

            Reply reply = link.channel().call(request, new V3Channel.Options(login, requireLeader, left(end)));
            if (reply instanceof Reply.Response response) {
                return response.message();
            }
            CallFailure failure = CallFailure.of((Reply.Status) reply);
            failure = REPEATABLE.contains(name(request)) ? failure : failure.ofWrite();
            if (failure.wantsNewToken() && logsIn && !renewed) {
                renewed = true;
                token = null;
                continue;
            }
            if (!failure.isTransient() && !failure.wantsOtherMember()) {
                throw failure;
            }
            members.abandon(link);
            if (!mayRepeat(request, failure, attempt) || left(end).compareTo(V3Members.PAUSE.multipliedBy(2)) < 0) {
                throw failure;
            }
            Thread.sleep(V3Members.PAUSE);
        }
    }

    private boolean mayRepeat(Message request, CallFailure failure, int attempt) {
        if (failure.wantsOtherMember()) {
            return failure.is(CallFailure.NO_LEADER) || attempt < members.size();
        }
        return REPEATABLE.contains(name(request));
    }

    private String token(Duration timeout, boolean patient) throws CallFailure, InterruptedException {
        Credentials credentials = options.credentials();
        String known = token;
        if (credentials == null || known != null) {
            return Objects.requireNonNullElse(known, "");
        }
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(credentials.user())
                .setPassword(credentials.password())
                .build();
        try {
            known = ((AuthenticateResponse) call(request, timeout, patient)).getToken();
        } catch (CallFailure e) {
            if (!e.is("etcdserver: authentication is not enabled")) {
                throw e.atLogin();
            }
            known = "";
        }
        token = known;
        return known;
    }

    private static boolean needsLeader(Message request) {
        return !LEADERLESS.contains(name(request))
                && !(request instanceof RangeRequest range && range.getSerializable());
    }

    private static Duration left(Deadline end) {
        return Duration.ofNanos(end.endNanos() - System.nanoTime());
    }

    private static String name(Message request) {
        return request.getClass().getSimpleName();
    }
}
