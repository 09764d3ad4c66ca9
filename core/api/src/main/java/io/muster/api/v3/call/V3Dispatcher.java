package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The v3 API as gRPC and the JSON gateway call it. It admits each call before its handler sees it.
public interface V3Dispatcher {
    List<V3Method<?, ?>> methods();

    /// The future never completes exceptionally.
    <Q extends Message, A extends Message> CompletableFuture<Result<A>> call(
            V3Method.Unary<Q, A> method, Q request, V3Client client);

    /// Runs a query of the console, which is admitted like a linearizable range. The future never completes
    /// exceptionally.
    <A> CompletableFuture<Result<A>> inspect(V3Client client, Function<Inspector, Result<A>> query);

    /// A rejected call is ended through `responses`.
    <Q extends Message, A extends Message> V3Requests<Q> open(
            V3Method.Streaming<Q, A> method, V3Responses<A> responses, V3Client client);
}
