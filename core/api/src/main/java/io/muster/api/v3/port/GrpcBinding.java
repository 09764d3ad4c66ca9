package io.muster.api.v3.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.muster.api.clients.CallerLookup;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.response.Encoding;
import io.muster.api.v3.response.StreamedResponse;
import io.muster.common.admission.Audience;
import io.muster.common.os.Reason;
import io.muster.grpc.Code;
import io.muster.grpc.Entrance;
import io.muster.grpc.GrpcCaller;
import io.muster.grpc.GrpcPort;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Method;
import io.muster.grpc.Outgoing;
import io.muster.grpc.Refusal;
import io.muster.grpc.Services;
import io.muster.grpc.Stream;
import io.muster.http.tls.RequestCertificates;
import io.muster.http.tls.RevocationsUnknown;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.traffic.limit.Throttle;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.io.EndPoint;

/// Serves the v3 methods by gRPC.
final class GrpcBinding {
    private static final Entrance.Entry ADMITTED = new Entrance.Entry.Admitted(_ -> {});

    private GrpcBinding() {}

    /// A server that starts with its first connection.
    static GrpcPort port(V3Port port) {
        return port.listener.server(() -> services(port.calls(), port.throttle()), (caller, _, _) -> enter(caller));
    }

    private static Entrance.Entry enter(GrpcCaller caller) {
        try {
            var _ = RequestCertificates.verifyForwarded(
                    caller.connection().getEndPoint(), caller.header().apply(RequestCertificates.METADATA));
            return ADMITTED;
        } catch (CertificateException e) {
            Code code = e instanceof RevocationsUnknown ? Code.UNAVAILABLE : Code.PERMISSION_DENIED;
            return new Entrance.Entry.Rejected(new Refusal(code, Reason.of(e)), true);
        }
    }

    private static Services services(PortCalls calls, Throttle throttle) {
        Services services = new Services("unknown method");
        calls.methods().forEach(method -> offer(method, calls, throttle, services));
        return services.single(
                new Method<>(GrpcListener.CHECK_CLIENT, Empty.getDefaultInstance(), Empty.getDefaultInstance()),
                Audience.V3_USERS,
                (request, _) -> CompletableFuture.completedFuture(GrpcReply.of(request)));
    }

    private static <Q extends Message, A extends Message> void offer(
            V3Method<Q, A> offered, PortCalls calls, Throttle throttle, Services services) {
        Method<Q, A> method = new Method<>(offered.name(), offered.request(), offered.response());
        if (PortCalls.mayWait(offered)) {
            services.declareWaiting(offered.name());
        }
        switch (offered) {
            case V3Method.Unary<Q, A> unary ->
                services.unary(method, Audience.V3_USERS, (request, caller) -> {
                    RemoteClient client = client(caller, throttle);
                    return calls.call(unary, request, client).thenApply(result -> reply(result, calls, client));
                });
            case V3Method.Streaming<Q, A> streaming ->
                services.stream(
                        method,
                        Audience.V3_USERS,
                        (answers, caller) -> new Requests<>(
                                calls.open(streaming, new Responses<>(answers, calls), client(caller, throttle))));
        }
    }

    private static RemoteClient client(GrpcCaller caller, Throttle throttle) {
        EndPoint endPoint = caller.connection().getEndPoint();
        return new RemoteClient(
                endPoint,
                CallerLookup.of(endPoint, caller.header()),
                false,
                caller.header(),
                caller.shares(),
                caller.responseMemory(),
                throttle,
                caller.ended());
    }

    private static <A extends Message> GrpcReply<Outgoing> reply(
            Result<V3Reply<A>> result, PortCalls calls, RemoteClient client) {
        return switch (result) {
            case Result.Ok<V3Reply<A>>(V3Reply<A> reply) ->
                GrpcReply.of(
                        reply.outline() instanceof Outline.Whole<A>
                                ? new Outgoing.Whole(reply.takeWhole())
                                : sliced(reply, calls));
            case Result.Failed<V3Reply<A>> failed ->
                new GrpcReply.Refused<>(refusal(failed.error()), client.errorDue());
        };
    }

    private static Outgoing.Sliced sliced(V3Reply<?> reply, PortCalls calls) {
        return new Slices(
                calls.encode(reply, Encoding.PROTOBUF), reply.outline().size());
    }

    private static Refusal refusal(V3Error error) {
        return new Refusal(Code.of(error.code().number()), error.text());
    }

    private record Requests<Q>(V3Requests<Q> requests) implements Stream<Q> {
        @Override
        public CompletionStage<Void> take(Q message) {
            return requests.take(message);
        }

        @Override
        public void halfClosed() {
            requests.halfClosed();
        }
    }

    private record Slices(StreamedResponse response, long size) implements Outgoing.Sliced {
        @Override
        public ByteString next(int max) {
            return response.next(max);
        }

        @Override
        public CompletionStage<Optional<Refusal>> load() {
            // More bytes were announced than the parts have.
            return response.isComplete()
                    ? CompletableFuture.completedFuture(
                            Optional.of(new Refusal(Code.INTERNAL, "the response ended early")))
                    : response.load().thenApply(failure -> failure.map(GrpcBinding::refusal));
        }

        @Override
        public boolean isInMemory() {
            return response.isInMemory();
        }

        @Override
        public void close() {
            response.close();
        }
    }

    private record Responses<A extends Message>(Stream.Answers<A> answers, PortCalls calls) implements V3Responses<A> {
        @Override
        public void send(V3Reply<A> reply) {
            if (reply.outline() instanceof Outline.Whole<A>) {
                answers.send(reply.takeWhole());
            } else {
                answers.sendSliced(sliced(reply, calls));
            }
        }

        @Override
        public boolean isReady() {
            return answers.isReady();
        }

        @Override
        public void onReady(Runnable task) {
            answers.onReady(task);
        }

        @Override
        public void complete() {
            answers.finish(null);
        }

        @Override
        public void fail(V3Error error) {
            answers.finish(refusal(error));
        }
    }
}
