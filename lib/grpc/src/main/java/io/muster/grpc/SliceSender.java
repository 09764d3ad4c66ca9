package io.muster.grpc;

import com.google.protobuf.ByteString;
import io.muster.common.admission.Allowance;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends one message slice by slice. A slice is no larger than what the client can take, so a stream that stalls
/// holds almost no memory. For the connection's thread.
final class SliceSender {
    static final int PREFIX_BYTES = 5;
    // Needs no budget, so a call makes progress even while others have exhausted it.
    private static final int MIN_SLICE_BYTES = 1 << 10;
    private static final int MAX_SLICE_BYTES = 128 << 10;
    private static final Refusal CANCELLED = new Refusal(Code.CANCELLED, "the call has ended");

    private final Outgoing.Sliced message;
    private final StreamWriter writer;
    private final CallResponse response;
    private final Allowance output;
    private final Consumer<Optional<Refusal>> done;
    private long sent;

    /// @param done gets the reason if the message is incomplete; the call must then end with it
    SliceSender(Outgoing.Sliced message, CallResponse response, Allowance output, Consumer<Optional<Refusal>> done) {
        this.message = message;
        this.writer = response.writer();
        this.response = response;
        this.output = output;
        this.done = done;
    }

    /// For a task of [StreamWriter#schedule].
    void sendNext() {
        if (!response.begin()) {
            finish(Optional.of(CANCELLED));
            return;
        }
        int reserved = reserve();
        ByteString slice = message.next(Math.max(reserved, MIN_SLICE_BYTES));
        if (slice.isEmpty() && message.size() > 0) {
            output.shrink(reserved);
            var _ = message.load().thenAccept(failure -> writer.schedule(() -> loaded(failure)));
            return;
        }
        ByteBuf data = writer.buffer(PREFIX_BYTES + slice.size());
        if (sent == 0) {
            data.writeByte(0).writeInt(Math.toIntExact(message.size()));
        }
        slice.asReadOnlyByteBufferList().forEach(data::writeBytes);
        sent += slice.size();
        writer.write(response.stream(), data, () -> {
            output.shrink(reserved);
            writer.schedule(sent < message.size() ? this::sendNext : () -> finish(Optional.empty()));
        });
    }

    private int reserve() {
        int wanted = (int) Math.min(Math.min(writer.room(response.stream()), MAX_SLICE_BYTES), message.size() - sent);
        return wanted > MIN_SLICE_BYTES && output.growIfPlenty(wanted) ? wanted : 0;
    }

    private void loaded(Optional<Refusal> failure) {
        if (failure.isEmpty()) {
            sendNext();
        } else {
            finish(failure);
        }
    }

    private void finish(Optional<Refusal> failure) {
        message.close();
        done.accept(failure);
    }
}
