package io.muster.http.server;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.RequestStages;
import io.muster.common.admission.Reservation;
import io.muster.common.admission.Shortage;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The reader of a request's body as it arrives. It needs no thread, and has a limit of its own and one for
/// all bodies together. A v3 body passes through the [RequestStages].
public final class RequestBody implements Runnable {
    static final int SMALL_BYTES = 8 << 10;
    private static final int TURN_BYTES = 32 << 10;

    private final Exchange exchange;
    private final Request request;
    private final int maxBytes;
    private final PortUsage usage;
    private final boolean keep;
    private final @Nullable Reservation taken;
    private final ArrivingBytes bytes;
    private long received;
    private boolean complete;
    private boolean mustWait;
    private RequestMemory.@Nullable Claim arrival;
    private volatile @Nullable Shortage tooSlow;

    private RequestBody(Exchange exchange, boolean keep) {
        this.exchange = exchange;
        this.request = exchange.request();
        this.maxBytes = exchange.route().body().maxBytes();
        this.usage = exchange.usage();
        this.keep = keep;
        // Small bodies are limited by the number of connections.
        boolean counted = keep && (request.getLength() < 0 || request.getLength() > SMALL_BYTES);
        this.mustWait = counted && exchange.waitsForMemory();
        this.taken = counted && !mustWait ? exchange.bodyBudget().reserve() : null;
        this.bytes = new ArrivingBytes(request.getComponents().getByteBufferPool());
    }

    public static boolean isPresent(Request request) {
        return request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    /// Starts to read. The body's size counts until the request is answered.
    ///
    /// @param keep false to discard the bytes
    static void read(Exchange exchange, boolean keep) {
        RequestBody body = new RequestBody(exchange, keep);
        if (body.request.getLength() > body.maxBytes) {
            body.usage.bodyWasTooLarge();
            body.giveUp(Rejection.TOO_LARGE);
            return;
        }
        Reservation taken = body.taken;
        if (taken != null) {
            exchange.keep(taken);
        }
        body.run();
    }

    /// Reads the bytes that have arrived; called again when there are more. When a client sends faster than
    /// this reads, other clients of the same thread get a turn after a while.
    @Override
    public void run() {
        long turn = received;
        while (received - turn < TURN_BYTES) {
            Shortage slow = tooSlow;
            if (slow != null) {
                giveUp(slow);
                return;
            }
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                giveUp(Rejection.BROKEN);
                return;
            }
            boolean room = take(chunk.getByteBuffer());
            complete = chunk.isLast();
            chunk.release();
            if (!room) {
                discard();
                exchange.rejectBody(Math.max(received, request.getLength()));
                return;
            }
            if (received > maxBytes) {
                usage.bodyWasTooLarge();
                giveUp(Rejection.TOO_LARGE);
                return;
            }
            // Not earlier, so that a client gets no memory by only declaring a length.
            if (mustWait && received > (request.getLength() < 0 ? SMALL_BYTES : Allowance.FREE_BYTES)) {
                awaitMemory();
                return;
            }
            if (complete) {
                arrived();
                return;
            }
        }
        ClientConnector.runWhereServed(request, this);
    }

    private void awaitMemory() {
        mustWait = false;
        RequestStages stages = usage.v3Requests;
        RequestMemory.Claim wanted = exchange.newClaim(stages.arrival());
        arrival = wanted;
        long length = complete ? received : request.getLength();
        var turn = length < 0 ? wanted.resizeForAtMost(maxBytes) : stages.reserve(wanted, length);
        Allowance early = new Allowance(exchange.shareOf(usage.waitingBytes));
        if (!turn.isDone() && !early.grow(received)) {
            giveUp(new Shortage(early.refusal(), true));
            return;
        }
        exchange.afterTurn(turn, shortage -> {
            early.close();
            if (shortage.isPresent()) {
                giveUp(shortage.get());
            } else if (complete) {
                arrived();
            } else {
                wanted.arriving(this::interrupt);
                run();
            }
        });
    }

    private void arrived() {
        RequestMemory.Claim held = arrival;
        if (held == null) {
            exchange.bodyArrived(bytes.take());
            return;
        }
        held.arrived();
        exchange.afterTurn(exchange.claimHeap(received), shortage -> {
            if (shortage.isPresent()) {
                giveUp(shortage.get());
            } else {
                byte[] whole = bytes.take();
                held.close();
                exchange.bodyArrived(whole);
            }
        });
    }

    // Jetty ends a demand only for input.
    private void interrupt(Shortage cause) {
        tooSlow = cause;
        if (exchange.endPoint() instanceof AbstractEndPoint endPoint) {
            ClientConnector.runWhereServed(request, endPoint.getFillInterest()::fillable);
        }
    }

    private void giveUp(Rejection rejection) {
        discard();
        exchange.reject(rejection);
    }

    private void giveUp(Shortage shortage) {
        discard();
        exchange.reject(shortage);
    }

    // Unread bytes would be taken for the next request.
    private void discard() {
        bytes.close();
        if (arrival != null) {
            arrival.close();
        }
        exchange.response().getHeaders().put(HttpHeader.CONNECTION, "close");
    }

    private boolean take(ByteBuffer buffer) {
        // A chunked body may turn out to be small.
        long counted = received > SMALL_BYTES ? received : 0;
        received += buffer.remaining();
        if (arrival != null) {
            arrival.received(buffer.remaining());
        }
        if (taken != null && received > SMALL_BYTES && !taken.grow(received - counted)) {
            return false;
        }
        if (keep) {
            bytes.add(buffer, request.getLength() < 0 ? maxBytes : request.getLength());
        }
        return true;
    }
}
