package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A call with one question and one answer.
final class SingleCall<Q extends MessageLite> extends ServerCall.Listener<EncodedRequest<Q>> implements Calls.Working {
    private final ServerCall<?, MessageLite> call;
    private final GrpcCaller caller;
    private final BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<Outgoing>>> server;
    private final MessageIntake intake;
    private final @Nullable Budget waitingCalls;
    private final Allowance output;
    private final StreamWriter writer;
    private final int id;
    private Outgoing.@Nullable Sliced sending;
    private @Nullable EncodedRequest<Q> question;
    private boolean decided;
    private CompletableFuture<?> served = CompletableFuture.completedFuture(null);

    /// @param waitingCalls the budget of open calls if this one may wait for any time, otherwise null
    SingleCall(
            ServerCall<?, MessageLite> call,
            GrpcCaller caller,
            StreamGuard guard,
            @Nullable Budget waitingCalls,
            BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<Outgoing>>> server) {
        this.call = call;
        this.caller = caller;
        this.server = server;
        this.waitingCalls = waitingCalls;
        this.writer = guard.writer();
        this.id = guard.newestStream();
        this.intake = guard.intake();
        this.output = caller.responseMemory();
        intake.request(call);
    }

    @Override
    public void onMessage(EncodedRequest<Q> message) {
        question = message;
    }

    @Override
    public void onHalfClose() {
        EncodedRequest<Q> encoded = question;
        question = null;
        if (encoded == null || decided) {
            refuse(new Refusal(Code.INVALID_ARGUMENT, "the call has no message"));
            return;
        }
        long bytes = encoded.heapBytes();
        var _ = intake.serve(encoded, request -> serve(request, bytes), this::refuse)
                .exceptionally(fault -> {
                    writer.schedule(() -> fail(fault));
                    return false;
                });
    }

    @Override
    public CompletionStage<?> served() {
        return served;
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public void onComplete() {
        if (sending != null) {
            sending.close();
        }
        output.close();
    }

    @Override
    public boolean mustRead() {
        return true;
    }

    @Override
    public void refuse(Refusal refusal) {
        if (!decided) {
            decided = true;
            question = null;
            intake.close();
            Calls.refuse(call, refusal);
        }
    }

    /// Returns the stage until which the request keeps the memory that other requests wait for.
    private CompletionStage<?> serve(Q request, long bytes) {
        if (waitingCalls == null || bytes <= Allowance.FREE_BYTES) {
            return serve(request);
        }
        Reservation kept = waitingCalls.reserve();
        if (GrpcPort.keepWaitingRequest(kept, bytes, waitingCalls)) {
            var _ = serve(request).whenComplete((_, _) -> kept.close());
        } else {
            refuse(new Refusal(Code.RESOURCE_EXHAUSTED, waitingCalls.refusal()));
        }
        return CompletableFuture.allOf();
    }

    private CompletionStage<?> serve(Q request) {
        decided = true;
        // Not a stage of the reply, which would keep the response on the heap while it is sent.
        CompletableFuture<?> responded = new CompletableFuture<>();
        var _ = server.apply(request, caller).whenComplete((outcome, fault) -> {
            responded.complete(null);
            // On the connection's thread, the headers, the message and the status share one flush.
            writer.schedule(() -> respond(outcome, fault));
        });
        served = responded;
        return responded;
    }

    private void fail(Throwable fault) {
        call.close(Status.INTERNAL.withDescription(fault.toString()), new Metadata());
    }

    private void respond(GrpcReply<Outgoing> reply, @Nullable Throwable fault) {
        if (fault != null) {
            fail(fault);
            return;
        }
        switch (reply) {
            case GrpcReply.Answer<Outgoing>(Outgoing.Whole whole) -> send(whole.message());
            case GrpcReply.Answer<Outgoing>(Outgoing.Sliced sliced) -> send(sliced);
            case GrpcReply.Refused<Outgoing>(Refusal refusal, CompletionStage<Void> due) -> {
                if (due == null) {
                    Calls.refuse(call, refusal);
                } else {
                    var _ = due.thenRun(() -> writer.schedule(() -> Calls.refuse(call, refusal)));
                }
            }
        }
    }

    private void send(MessageLite message) {
        if (output.cover(message.getSerializedSize())) {
            call.sendHeaders(new Metadata());
            call.sendMessage(message);
            call.close(Status.OK, new Metadata());
        } else {
            Calls.refuse(call, new Refusal(Code.RESOURCE_EXHAUSTED, output.refusal()));
        }
    }

    private void send(Outgoing.Sliced message) {
        sending = message;
        call.sendHeaders(new Metadata());
        new SliceSender(message, writer, id, output, failure -> Calls.end(call, failure.orElse(null))).sendNext();
    }
}
