package io.muster.member.peer;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
    static final byte FIGURES = 1;
    static final byte SIDE = 2;
    static final byte CLIENTS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(LinkCalls.class);
    private static final long TIMEOUT_SECONDS = 2;
    private static final long CLIENTS_TIMEOUT_SECONDS = 4;
    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    private static final int HEADER = 1 + Long.BYTES + 1;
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
        if (!links.send(to, frame(FrameKind.CALL, call.number, subject, text))) {
            response.complete(Optional.empty());
        }
        long timeout = subject == CLIENTS ? CLIENTS_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
        return response.completeOnTimeout(Optional.empty(), timeout, TimeUnit.SECONDS)
                .whenCompleteAsync((_, _) -> pending.remove(call), Thread::startVirtualThread);
    }

    /// Handles a received frame if it is a request or a response, and returns whether it was.
    ///
    /// @throws IllegalArgumentException when it is malformed
    boolean takes(long from, ByteBuffer frame) {
        byte kind = frame.get(frame.position());
        if (kind != FrameKind.CALL && kind != FrameKind.CALL_RESPONSE) {
            return false;
        }
        int max = kind == FrameKind.CALL ? SideCalls.MAX_BYTES : RESPONSE_BYTES_MAX;
        if (frame.remaining() < HEADER || frame.remaining() > HEADER + max) {
            throw new IllegalArgumentException("request or response of " + frame.remaining() + " bytes");
        }
        long number = frame.position(frame.position() + 1).getLong();
        byte subject = frame.get();
        String text = StandardCharsets.UTF_8.decode(frame).toString();
        if (kind == FrameKind.CALL_RESPONSE) {
            var response = pending.get(new Call(from, number));
            if (response != null) {
                response.complete(Optional.of(text).filter(each -> !each.isEmpty()));
            }
        } else if (responders.tryAcquire()) {
            Thread.startVirtualThread(() -> {
                try {
                    links.send(from, frame(FrameKind.CALL_RESPONSE, number, subject, respond(subject, text)));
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
                case FIGURES -> PeerFigures.write(cluster.figures());
                case SIDE -> cluster.compareSides(text).orElse("");
                case CLIENTS -> {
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

    private static ByteBuffer frame(byte kind, long number, byte subject, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return Outbox.newFrame(HEADER + bytes.length)
                .put(kind)
                .putLong(number)
                .put(subject)
                .put(bytes)
                .flip();
    }
}
