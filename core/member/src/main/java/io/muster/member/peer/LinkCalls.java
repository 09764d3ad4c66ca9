package io.muster.member.peer;

import io.muster.consensus.FrameKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of peer HTTP that members send each other, as frames, for a member that cannot be dialled.
/// Reports of clients always take this way.
/// May be used from any thread.
final class LinkCalls {

    private static final Logger LOG = LoggerFactory.getLogger(LinkCalls.class);
    private static final long TIMEOUT_SECONDS = 2;
    private static final long CLIENTS_TIMEOUT_SECONDS = 4;
    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    private static final int RESPONDERS_MAX = 32;

    private record Call(long to, long number) {}

    private final PeerLinks links;
    private final ClusterView cluster;
    private final AtomicLong numbers;
    private final Map<Call, CompletableFuture<Optional<String>>> pending = new ConcurrentHashMap<>();
    private final Semaphore responders = new Semaphore(RESPONDERS_MAX);

    /// @param firstNumber random, so that a response to an earlier process matches no request
    LinkCalls(PeerLinks links, ClusterView cluster, long firstNumber) {
        this.links = links;
        this.cluster = cluster;
        this.numbers = new AtomicLong(firstNumber);
    }

    /// Completes within a few seconds, on a thread that may block; empty without a response.
    CompletableFuture<Optional<String>> call(long to, byte subject, String text) {
        Call call = new Call(to, numbers.incrementAndGet());
        var response = new CompletableFuture<Optional<String>>();
        pending.put(call, response);
        if (!links.send(to, new CallFrame(FrameKind.CALL, call.number, subject, text).encode())) {
            response.complete(Optional.empty());
        }
        long timeout = subject == CallFrame.CLIENTS ? CLIENTS_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
        return response.completeOnTimeout(Optional.empty(), timeout, TimeUnit.SECONDS)
                .whenCompleteAsync((_, _) -> pending.remove(call), Thread::startVirtualThread);
    }

    /// Handles a received frame if it is a request or a response, and returns whether it was. The member itself
    /// handles [CallFrame#LEASE_TTL], which needs no thread.
    ///
    /// @throws IllegalArgumentException when it is malformed
    boolean takes(long from, ByteBuffer frame) {
        byte kind = frame.get(frame.position());
        if (kind != FrameKind.CALL && kind != FrameKind.CALL_RESPONSE) {
            return false;
        }
        int max = kind == FrameKind.CALL ? SideCalls.MAX_BYTES : RESPONSE_BYTES_MAX;
        if (frame.remaining() < CallFrame.HEADER || frame.remaining() > CallFrame.HEADER + max) {
            throw new IllegalArgumentException("request or response of " + frame.remaining() + " bytes");
        }
        if (frame.get(frame.position() + CallFrame.HEADER - 1) == CallFrame.LEASE_TTL) {
            return false;
        }
        CallFrame call = CallFrame.decode(frame.get(), frame);
        if (kind == FrameKind.CALL_RESPONSE) {
            var response = pending.get(new Call(from, call.number()));
            if (response != null) {
                response.complete(Optional.of(call.text()).filter(each -> !each.isEmpty()));
            }
        } else if (responders.tryAcquire()) {
            Thread.startVirtualThread(() -> {
                try {
                    links.send(
                            from,
                            call.response(respond(call.subject(), call.text())).encode());
                } finally {
                    responders.release();
                }
            });
        }
        return true;
    }

    private String respond(byte subject, String text) {
        try {
            return switch (subject) {
                case CallFrame.FIGURES -> PeerFigures.write(cluster.figures());
                case CallFrame.SIDE -> cluster.compareSides(text).orElse("");
                case CallFrame.CLIENTS -> {
                    String ascii = cluster.reportClients(text);
                    yield ascii.length() <= RESPONSE_BYTES_MAX ? ascii : "";
                }
                default -> "";
            };
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("cannot respond to a member's request: {}", e.toString());
            return "";
        }
    }
}
