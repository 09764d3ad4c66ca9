package io.muster.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A call with one question and one answer.
final class SingleCall<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private final GrpcCaller caller;
    private final BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<A>>> server;
    private @Nullable Q question;

    SingleCall(
            ServerCall<Q, A> call, GrpcCaller caller, BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<A>>> server) {
        this.call = call;
        this.caller = caller;
        this.server = server;
        // the question, and the news that there is no second one
        call.request(2);
    }

    @Override
    public void onMessage(Q message) {
        if (question == null) {
            question = message;
        }
    }

    @Override
    public void onHalfClose() {
        if (question == null) {
            Calls.refuse(call, new Refusal(Code.INVALID_ARGUMENT, "the call has no message"));
            return;
        }
        var _ = server.apply(question, caller).whenComplete((reply, fault) -> {
            if (fault != null) {
                call.close(Status.INTERNAL.withDescription(fault.toString()), new Metadata());
                return;
            }
            switch (reply) {
                case GrpcReply.Answer<A> answer -> {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(answer.message());
                    call.close(Status.OK, new Metadata());
                }
                case GrpcReply.Refused<A> refused -> Calls.refuse(call, refused.refusal());
            }
        });
    }
}
