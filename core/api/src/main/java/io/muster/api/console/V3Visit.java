package io.muster.api.console;

import com.google.protobuf.Message;
import io.muster.api.clients.Caller;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.port.RemoteClient;
import io.muster.api.v3.port.V3Port;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.ConnectionShares;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.eclipse.jetty.io.EndPoint;

/// A browser as a client of the v3 API. It is the pages' only way to the data, and each call is admitted like one
/// through the JSON gateway. Calls block.
///
/// @param user empty unless the browser has logged in
/// @param token empty unless the browser has logged in
record V3Visit(V3Port port, EndPoint endPoint, Caller caller, String user, String token) {
    /// @param method gRPC's name of a unary method that takes this request
    @SuppressWarnings("unchecked") // the response's type is checked, and callers pass constant names
    <A extends Message> Result<A> call(String method, Message request, Class<A> response) {
        var unary = (V3Method.Unary<Message, Message>)
                Objects.requireNonNull(port.calls().method(method), method);
        return await(client -> port.calls().call(unary, request, client))
                .map(reply -> response.cast(reply.takeWhole()));
    }

    /// Reads linearizably. The query runs on a reader thread of the API.
    <A> Result<A> inspect(Function<Inspector, Result<A>> query) {
        return await(client -> port.calls().inspect(client, query));
    }

    private <A> Result<A> await(Function<RemoteClient, CompletableFuture<Result<A>>> call) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        try (Allowance memory = port.responseMemory(ConnectionShares.NONE)) {
            return call.apply(new RemoteClient(
                            endPoint,
                            caller,
                            true,
                            name -> name.equals("token") ? token : null,
                            ConnectionShares.NONE,
                            memory,
                            port.throttle(),
                            ended))
                    .join();
        } finally {
            ended.complete(null);
        }
    }
}
