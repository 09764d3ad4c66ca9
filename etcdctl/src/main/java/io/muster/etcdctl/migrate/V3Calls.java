package io.muster.etcdctl.migrate;

import com.google.protobuf.Message;
import io.muster.etcdctl.v3.CallFailure;
import io.muster.etcdctl.v3.V3Client;
import io.muster.grpc.Code;
import java.util.concurrent.CompletableFuture;

/// Unary calls of the v3 API, from any thread.
public interface V3Calls {
    sealed interface Reply {
        record Response(Message message) implements Reply {}

        /// An error or a timeout.
        ///
        /// @param outcomeUnknown whether a write may have been applied, or may still be
        record Failed(Code code, String text, boolean outcomeUnknown) implements Reply {}
    }

    Reply call(Message request);

    /// Calls that an interrupt does not abandon, because what must be undone depends on their outcome.
    static V3Calls of(V3Client client) {
        return request -> CompletableFuture.supplyAsync(() -> call(client, request), Thread::startVirtualThread)
                .join();
    }

    private static Reply call(V3Client client, Message request) {
        try {
            return new Reply.Response(client.call(request, Message.class));
        } catch (CallFailure e) {
            return new Reply.Failed(e.code(), e.text(), e.outcomeUnknown());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Reply.Failed(Code.CANCELLED, "interrupted", true);
        }
    }
}
