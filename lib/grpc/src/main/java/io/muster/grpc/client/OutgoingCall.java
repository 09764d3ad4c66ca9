package io.muster.grpc.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.muster.common.net.Deadline;
import io.muster.grpc.client.V3Channel.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The messages of one call. Responses wait here for their reader, and the member may send only a window ahead.
final class OutgoingCall extends MultiplexedCall implements V3Channel.Call {
    private final CallMultiplexer connection;
    private final Message responseType;
    private final Duration sendTimeout;

    // Guarded by this.
    private final Queue<ByteString> messages = new ArrayDeque<>();
    private ByteString incomplete = ByteString.EMPTY;
    private long queuedBytes;
    private int ungranted;
    private Reply.@Nullable Status status;

    OutgoingCall(CallMultiplexer connection, Message responseType, Duration sendTimeout) {
        this.connection = connection;
        this.responseType = responseType;
        this.sendTimeout = sendTimeout;
    }

    @Override
    public void send(Message request) throws InterruptedException {
        send(request, false, Deadline.in(sendTimeout));
    }

    void send(Message request, boolean last, Deadline end) throws InterruptedException {
        byte[] body = request.toByteArray();
        ByteBuffer data = ByteBuffer.allocate(PREFIX_BYTES + body.length);
        data.put((byte) 0).putInt(body.length).put(body);
        try {
            connection.send(this, data.flip(), last, end);
        } catch (InterruptedException e) {
            // No message can follow a part of one.
            close();
            throw e;
        }
    }

    @Override
    public Optional<Reply> next(Duration timeout) throws InterruptedException {
        return next(Deadline.in(timeout));
    }

    Optional<Reply> next(Deadline end) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        ByteString message;
        int grant;
        synchronized (this) {
            while (messages.isEmpty() && status == null && !end.hasPassed()) {
                TimeUnit.NANOSECONDS.timedWait(this, end.endNanos() - System.nanoTime());
            }
            message = messages.poll();
            if (message == null) {
                return Optional.ofNullable(status);
            }
            queuedBytes -= message.size();
            grant = takeGrant();
        }
        connection.grant(this, grant);
        try {
            if (message.byteAt(0) != 0) {
                throw new InvalidProtocolBufferException("it is compressed");
            }
            Message response = responseType.getParserForType().parseFrom(message.substring(PREFIX_BYTES));
            return Optional.of(new Reply.Response(response));
        } catch (InvalidProtocolBufferException e) {
            return Optional.of(abort(new Reply.Status("INTERNAL", "invalid response: " + e.getMessage())));
        }
    }

    @Override
    public void close() {
        var _ = abort(new Reply.Status("CANCELLED", "closed by the client"));
    }

    @Override
    synchronized int receive(ByteBuffer content, int frameBytes) {
        incomplete = incomplete.concat(ByteString.copyFrom(content));
        while (incomplete.size() >= PREFIX_BYTES) {
            long size = 0;
            for (int i = 1; i < PREFIX_BYTES; i++) {
                size = size << 8 | (incomplete.byteAt(i) & 0xff);
            }
            size += PREFIX_BYTES;
            if (incomplete.size() < size) {
                break;
            }
            messages.add(incomplete.substring(0, (int) size));
            incomplete = incomplete.substring((int) size);
            queuedBytes += size;
            notifyAll();
        }
        ungranted += frameBytes;
        return takeGrant();
    }

    @Override
    synchronized void end(Reply.Status last) {
        boolean truncated = last.code().equals("OK") && !incomplete.isEmpty();
        status = truncated ? new Reply.Status("INTERNAL", "the last response is incomplete") : last;
        notifyAll();
    }

    private Reply.Status abort(Reply.Status reason) {
        connection.cancel(this, reason);
        synchronized (this) {
            messages.clear();
            end(reason);
        }
        return reason;
    }

    // An incomplete message does not count as queued, because it may be larger than the window.
    private int takeGrant() {
        int grant = ungranted >= CallMultiplexer.WINDOW / 4 && queuedBytes < CallMultiplexer.WINDOW / 4 ? ungranted : 0;
        ungranted -= grant;
        return grant;
    }
}
