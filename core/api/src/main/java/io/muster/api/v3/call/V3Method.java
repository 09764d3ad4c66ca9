package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.muster.mvcc.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// A method of a v3 service. Handlers must not block.
///
/// `name` is gRPC's, such as `etcdserverpb.KV/Range`. `request` and `response` are default instances.
public sealed interface V3Method<Q extends Message, A extends Message> {
    String name();

    Q request();

    A response();

    Requires requires();

    /// A [Unary] whose response is always small.
    static <Q extends Message, A extends Message> Unary<Q, A> unary(
            String name,
            Q request,
            A response,
            Requires requires,
            BiFunction<Q, V3Call, CompletableFuture<Result<A>>> handler) {
        return new Unary<>(
                name,
                request,
                response,
                requires,
                handler.andThen(outcome -> outcome.thenApply(result -> result.map(V3Reply::of))));
    }

    /// One request and one response.
    record Unary<Q extends Message, A extends Message>(
            String name,
            Q request,
            A response,
            Requires requires,
            BiFunction<Q, V3Call, CompletableFuture<Result<V3Reply<A>>>> handler)
            implements V3Method<Q, A> {}

    /// Any number of messages in both directions.
    record Streaming<Q extends Message, A extends Message>(
            String name,
            Q request,
            A response,
            Requires requires,
            BiFunction<V3Responses<A>, V3Call, V3Requests<Q>> handler)
            implements V3Method<Q, A> {}
}
