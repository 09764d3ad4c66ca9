package io.muster.api.v3.gateway;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.port.PortCalls;
import io.muster.api.v3.response.StreamedResponse;
import io.muster.common.admission.Allowance;
import io.muster.mvcc.api.V3Error;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The JSON of one response, for a virtual thread that blocks until its client has taken each slice.
final class ResponseText implements AutoCloseable {
    // Needs no budget, so a call makes progress even while others have exhausted it.
    private static final int MIN_SLICE_BYTES = 1 << 10;
    private static final int MAX_SLICE_BYTES = 64 << 10;

    /// The rest of the response cannot be read.
    static final class Unreadable extends IOException {
        final transient V3Error error;

        Unreadable(V3Error error) {
            super(error.text());
            this.error = error;
        }
    }

    /// Sends slices, and blocks until the client has taken them. They are then overwritten.
    interface Sink {
        void write(ByteBuffer slice, boolean first, boolean last) throws IOException;
    }

    private final StreamedResponse response;
    private final Allowance memory;

    /// Takes the reply's place.
    ResponseText(V3Reply<?> reply, PortCalls calls, Allowance memory) {
        this.response = calls.encode(reply, JsonEncoding.INSTANCE);
        this.memory = memory;
    }

    boolean isInMemory() {
        return response.isInMemory();
    }

    /// The number of bytes. It reads the whole response once more.
    long length() throws Unreadable {
        long length = 0;
        while (!response.isComplete()) {
            length += next(Integer.MAX_VALUE).size();
        }
        response.rewind();
        return length;
    }

    /// @param bytes an upper bound of the length
    void writeTo(Sink sink, long bytes) throws IOException {
        int wanted = (int) Math.min(bytes, MAX_SLICE_BYTES);
        int reserved = 0;
        ByteBuffer slice = ByteBuffer.allocate(Math.min(wanted, MIN_SLICE_BYTES));
        try {
            for (boolean first = true; !response.isComplete(); first = false) {
                awaitLoad();
                if (slice.capacity() < wanted && memory.growIfPlenty(wanted)) {
                    reserved = wanted;
                    slice = ByteBuffer.allocate(wanted);
                }
                next(slice.capacity()).copyTo(slice.clear());
                sink.write(slice.flip(), first, response.isComplete());
            }
        } finally {
            memory.shrink(reserved);
        }
    }

    @Override
    public void close() {
        response.close();
    }

    private ByteString next(int max) throws Unreadable {
        ByteString bytes = response.next(max);
        while (bytes.isEmpty()) {
            awaitLoad();
            bytes = response.next(max);
        }
        return bytes;
    }

    private void awaitLoad() throws Unreadable {
        Optional<V3Error> failure =
                response.isLoaded() ? Optional.empty() : response.load().join();
        if (failure.isPresent()) {
            throw new Unreadable(failure.get());
        }
    }
}
