package io.muster.member.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Group;
import io.muster.consensus.Outbox;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.api.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends overdue keepalives to all members, without the engine's thread, so that they need not wait for slow disks.
/// A repeated keepalive only extends its lease. It is acknowledged as soon as one of these is true:
///
/// - Any member has applied it. Members with a faster disk propose it too.
/// - Every member has extended its timer of the lease. Then it does not matter who leads, now or later, and no member
///   has seen the lease end.
///
/// While this member's disk is slow, the order is reversed: a keepalive is proposed only once it is overdue. Otherwise
/// keepalives would keep the disks busy, and each write would first wait for their fsyncs.
public final class KeepAliveRelay {
    private static final long OVERDUE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long REPEAT_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SLOW_MILLIS = 100;

    private final long self;
    private final Outbox outbox;
    private final Supplier<Group> group;
    private final Supplier<Duration> stall;
    private final BooleanSupplier slowDisk;
    private final Function<V3Command, CompletableFuture<Result<Message>>> propose;
    private final LongSupplier nanoTime;
    private final Map<Long, Pending> pending = new ConcurrentSkipListMap<>();
    private final AtomicLong numbers;
    private volatile V3Log.@Nullable LeaseExtender extender;

    /// @param group the members at the time of the request
    /// @param extended the responses of the members that have extended their timers
    private record Pending(
            V3Command command,
            CompletableFuture<Result<Message>> result,
            AtomicLong dueNanos,
            AtomicBoolean proposed,
            Group group,
            Map<Long, LeaseKeepAliveResponse> extended) {
        void extendedBy(long member, LeaseKeepAliveResponse response) {
            extended.put(member, response);
            if (!group.changing() && extended.keySet().containsAll(group.members())) {
                result.complete(
                        Result.of(Collections.max(extended.values(), Comparator.comparingLong(each -> each.getHeader()
                                .getRevision()))));
            }
        }
    }

    /// @param stall how long this member's disk has been holding up entries
    /// @param slowDisk whether this member's WAL is slow, or has recently been
    /// @param propose completes once this member has applied the command
    KeepAliveRelay(
            long self,
            Outbox outbox,
            Supplier<Group> group,
            Supplier<Duration> stall,
            BooleanSupplier slowDisk,
            Function<V3Command, CompletableFuture<Result<Message>>> propose,
            LongSupplier nanoTime) {
        this.self = self;
        this.outbox = outbox;
        this.group = group;
        this.stall = stall;
        this.slowDisk = slowDisk;
        this.propose = propose;
        this.nanoTime = nanoTime;
        // The clock tells apart late responses to a former process.
        this.numbers = new AtomicLong(nanoTime.getAsLong());
    }

    /// Renews a lease for this member's client. Errors come only from this member's own proposal.
    CompletableFuture<Result<Message>> renew(V3Command command) {
        long number = numbers.getAndIncrement();
        Pending keepAlive = new Pending(
                command,
                new CompletableFuture<>(),
                new AtomicLong(nanoTime.getAsLong() + OVERDUE_NANOS),
                new AtomicBoolean(),
                group.get(),
                new ConcurrentHashMap<>());
        pending.put(number, keepAlive);
        if (extender != null && slowDisk.getAsBoolean()) {
            ask(number, keepAlive);
        } else {
            proposeOnce(keepAlive);
        }
        return keepAlive.result.whenComplete((_, _) -> pending.remove(number));
    }

    /// See [V3Log#relayKeepAlives].
    void tick(V3Log.LeaseExtender timers) {
        extender = timers;
        long now = nanoTime.getAsLong();
        pending.forEach((number, keepAlive) -> {
            if (now - keepAlive.dueNanos.get() >= 0) {
                keepAlive.dueNanos.set(now + REPEAT_NANOS);
                proposeOnce(keepAlive);
                ask(number, keepAlive);
            }
        });
    }

    /// Handles another member's keepalive, or its response to one.
    ///
    /// @throws IllegalArgumentException when the frame is malformed
    public void receive(long from, byte kind, ByteBuffer frame) {
        long number = frame.getLong();
        Pending keepAlive = pending.get(number);
        try {
            if (kind == FrameKind.KEEPALIVE) {
                asked(from, number, frame.getLong(), frame.getLong(), V3Command.parseFrom(frame));
            } else if (keepAlive != null) {
                LeaseKeepAliveResponse response = LeaseKeepAliveResponse.parseFrom(frame);
                if (kind == FrameKind.KEEPALIVE_APPLIED) {
                    keepAlive.result.complete(Result.of(response));
                } else {
                    keepAlive.extendedBy(from, response);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("malformed keepalive", e);
        }
    }

    private void proposeOnce(Pending keepAlive) {
        if (!keepAlive.proposed.getAndSet(true)) {
            var _ = propose.apply(keepAlive.command).whenComplete((result, failure) -> {
                if (failure == null) {
                    keepAlive.result.complete(result);
                } else {
                    keepAlive.result.completeExceptionally(failure);
                }
            });
        }
    }

    private void ask(long number, Pending keepAlive) {
        byte[] command = keepAlive.command.toByteArray();
        long groupIndex = keepAlive.group.sinceIndex();
        for (long member : new TreeSet<>(keepAlive.group.members())) {
            if (member == self) {
                extend(keepAlive.command, groupIndex, response -> keepAlive.extendedBy(self, response));
            } else if (Feature.KEEPALIVE_RELAY.isIn(outbox.versionOf(member))) {
                outbox.send(
                        member,
                        Outbox.newFrame(25 + command.length)
                                .put(FrameKind.KEEPALIVE)
                                .putLong(number)
                                .putLong(stall.get().toMillis())
                                .putLong(groupIndex)
                                .put(command)
                                .flip());
            }
        }
    }

    private void asked(long from, long number, long stallMillis, long groupIndex, V3Command command) {
        if (!command.getLease().hasKeepAlive()) {
            throw new IllegalArgumentException("a relayed command is not a keepalive");
        }
        extend(command, groupIndex, response -> respond(from, FrameKind.KEEPALIVE_EXTENDED, number, response));
        // A member that is about as slow would only add entries.
        if (stallMillis >= SLOW_MILLIS && 2 * stall.get().toMillis() < stallMillis) {
            var _ = propose.apply(command).thenAccept(result -> {
                if (result instanceof Result.Ok<Message> ok) {
                    respond(from, FrameKind.KEEPALIVE_APPLIED, number, ok.value());
                }
            });
        }
    }

    // In another group, there may be a member that was not asked.
    private void extend(V3Command command, long groupIndex, Consumer<LeaseKeepAliveResponse> then) {
        V3Log.LeaseExtender timers = extender;
        if (timers != null && group.get().sinceIndex() == groupIndex) {
            timers.extend(command, then);
        }
    }

    private void respond(long to, byte kind, long number, Message response) {
        byte[] bytes = response.toByteArray();
        outbox.send(
                to,
                Outbox.newFrame(9 + bytes.length)
                        .put(kind)
                        .putLong(number)
                        .put(bytes)
                        .flip());
    }
}
