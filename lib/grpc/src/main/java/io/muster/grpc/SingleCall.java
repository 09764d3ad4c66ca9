package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A call with one question and one answer.
final class SingleCall<Q extends MessageLite> implements Calls.Working {
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(null);

    private final Services.Single<Q, ?> offer;
    private final GrpcCaller caller;
    private final MessageIntake intake;
    private final CallResponse response;
    private final EncodedRequest.Decoder decoder;
    private final @Nullable Budget waitingCalls;
    private final Allowance output;
    private final StreamWriter writer;
    private Outgoing.@Nullable Sliced sending;
    private boolean asked;
    private boolean decided;
    private CompletableFuture<?> served = NOTHING;

    /// @param waitingCalls the budget of open calls if this one may wait for any time, otherwise null
    SingleCall(
            Services.Single<Q, ?> offer,
            GrpcCaller caller,
            StreamUsage input,
            EncodedRequest.Decoder decoder,
            @Nullable Budget waitingCalls) {
        this.offer = offer;
        this.caller = caller;
        this.intake = input.intake();
        this.response = input.response();
        this.decoder = decoder;
        this.waitingCalls = waitingCalls;
        this.writer = response.writer();
        this.output = caller.responseMemory();
    }

    @Override
    public void onHalfClose() {
        if (!asked) {
            refuse(new Refusal(Code.INVALID_ARGUMENT, "the call has no message"));
        }
    }

    @Override
    public void onMessage(ArrivedFrames.Message message) {
        asked = true;
        EncodedRequest<Q> encoded = decoder.read(offer.method(), message);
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
    public void onEnd() {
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
            intake.close();
            response.close(refusal);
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
        var _ = offer.server().apply(request, caller).whenComplete((outcome, fault) -> {
            responded.complete(null);
            // On the connection's thread, the headers, the message and the status share one flush.
            writer.schedule(() -> respond(outcome, fault));
        });
        served = responded;
        return responded;
    }

    private void fail(Throwable fault) {
        response.close(new Refusal(Code.INTERNAL, fault.toString()));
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
                    response.close(refusal);
                } else {
                    var _ = due.thenRun(() -> writer.schedule(() -> response.close(refusal)));
                }
            }
        }
    }

    private void send(MessageLite message) {
        if (output.cover(message.getSerializedSize())) {
            response.succeed(message);
        } else {
            response.close(new Refusal(Code.RESOURCE_EXHAUSTED, output.refusal()));
        }
    }

    private void send(Outgoing.Sliced message) {
        sending = message;
        new SliceSender(message, response, output, failure -> response.close(failure.orElse(null))).sendNext();
    }
}
