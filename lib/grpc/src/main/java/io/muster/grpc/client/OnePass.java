package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.V3Channel.Reply.Status;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Tries each member once, with the full timeout and without a pause, for callers that have their own backoff.
final class OnePass implements RetryPolicy<OnePass.Failure> {
    private final EtcdClient client;
    private final EtcdAccess access;
    private final boolean repeatable;
    private int tried;
    private int next;

    static final class Failure extends Exception {
        private final transient Refusal refusal;

        Failure(Refusal refusal) {
            super(refusal.text(), null, false, false);
            this.refusal = refusal;
        }
    }

    /// @param repeatable whether the request may go to another member after it was sent
    OnePass(EtcdClient client, EtcdAccess access, boolean repeatable) {
        this.client = client;
        this.access = access;
        this.repeatable = repeatable;
    }

    <A> CompletableFuture<GrpcReply<A>> call(Message request, Class<A> type) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return GrpcReply.of(type.cast(client.call(request, this)));
                    } catch (Failure e) {
                        return new GrpcReply.Refused<>(e.refusal);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        return GrpcReply.refuse(Code.CANCELLED, "interrupted");
                    }
                },
                Thread.ofVirtual().name("etcd call")::start);
    }

    String newTokenOrNone() throws InterruptedException {
        try {
            return client.logIn(this);
        } catch (Failure e) {
            return "";
        }
    }

    /// Describes a status, and abandons the member if it is unavailable.
    <A> GrpcReply<A> refused(int member, Status status) {
        return new GrpcReply.Refused<>(refusal(member, status));
    }

    private Refusal refusal(int member, Status status) {
        Code code = Code.valueOf(status.code());
        if (code != Code.UNAVAILABLE) {
            return new Refusal(code, status.text());
        }
        client.abandon(member);
        return new Refusal(code, "no answer from " + access.endpoints().get(member) + ": " + status.text());
    }

    @Override
    public String logIn(AuthenticateRequest login) throws Failure, InterruptedException {
        try {
            return ((AuthenticateResponse) client.call(login, new OnePass(client, access, true))).getToken();
        } catch (Failure e) {
            if (e.refusal.text().endsWith("authentication is not enabled")) {
                return "";
            }
            throw e;
        }
    }

    @Override
    public int begin(int preferred) {
        // Other calls move the preference, which must not make this one skip a member.
        return tried == 0 ? preferred : next;
    }

    @Override
    public Duration connectTimeout() {
        return access.limits().answer();
    }

    @Override
    public void unreachable(int member, Unreachable cause) throws Failure {
        advance(member, new Status("UNAVAILABLE", cause.reason()), true);
    }

    @Override
    public V3Channel.Options sending(int member, String token) {
        return new V3Channel.Options(token, false, access.limits().answer());
    }

    @Override
    public boolean renewsToken(Status status, boolean cached) {
        boolean renews = cached
                && (status.code().equals("UNAUTHENTICATED") || status.text().endsWith("revision of auth store is old"));
        if (renews) {
            tried = 0;
        }
        return renews;
    }

    @Override
    public void failed(int member, Status status) throws Failure {
        advance(member, status, repeatable);
    }

    private void advance(int member, Status status, boolean mayRepeat) throws Failure {
        Refusal refusal = refusal(member, status);
        next = client.after(member);
        tried++;
        if (!mayRepeat
                || refusal.code() != Code.UNAVAILABLE
                || tried == access.endpoints().size()) {
            throw new Failure(refusal);
        }
    }
}
