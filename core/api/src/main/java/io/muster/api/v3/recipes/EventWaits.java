package io.muster.api.v3.recipes;

import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.watch.V3WatchService;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets one call wait for events, any number of times, until the call ends.
final class EventWaits {
    private final V3Context context;
    private final V3WatchService watches;
    private final V3Call call;
    private final @Nullable V3Responses<?> stream;
    private volatile boolean ended;
    private volatile CompletableFuture<Result<Boolean>> current = new CompletableFuture<>();

    /// @param stream of a streaming call, which gets events only as fast as its client reads
    EventWaits(V3Context context, V3WatchService watches, V3Call call, @Nullable V3Responses<?> stream) {
        this.context = context;
        this.watches = watches;
        this.call = call;
        this.stream = stream;
        var _ = call.client().ended().whenComplete((_, _) -> {
            ended = true;
            current.complete(V3Error.CANCELLED.result());
        });
    }

    boolean hasEnded() {
        return ended;
    }

    /// Passes events to `isLast` until it accepts one.
    ///
    /// @return false if a compaction or a change of permissions came first; the caller has to read again in any
    /// case
    CompletableFuture<Result<Boolean>> await(List<WatchCreateRequest> requests, Predicate<Event> isLast) {
        CompletableFuture<Result<Boolean>> done = new CompletableFuture<>();
        current = done;
        if (ended) {
            done.complete(V3Error.CANCELLED.result());
        } else {
            boolean requiresLeader = stream != null && call.client().requiresLeader();
            watches.follow(requests, call.identity(), requiresLeader, new Receiver(isLast, done), done);
        }
        return done;
    }

    /// Synchronized, so that no event is tested after the wait has ended.
    private final class Receiver implements V3Responses<WatchResponse> {
        private final Predicate<Event> isLast;
        private final CompletableFuture<Result<Boolean>> done;
        private volatile Runnable whenReady = () -> {};
        private volatile boolean reading;

        Receiver(Predicate<Event> isLast, CompletableFuture<Result<Boolean>> done) {
            this.isLast = isLast;
            this.done = done;
        }

        @Override
        public void send(V3Reply<WatchResponse> reply) {
            switch (reply.outline()) {
                case Outline.Listed<WatchResponse> listed -> {
                    reading = true;
                    read(listed.parts(), reply.release());
                }
                case Outline.Shared<WatchResponse> shared -> {
                    take(shared.part());
                    reply.release().run();
                }
                default -> take(reply.takeWhole());
            }
        }

        @Override
        public boolean isReady() {
            return !reading && (stream == null || stream.isReady());
        }

        @Override
        public void onReady(Runnable task) {
            whenReady = task;
            if (stream != null) {
                stream.onReady(task);
            }
        }

        @Override
        public synchronized void complete() {
            done.complete(Result.of(false));
        }

        @Override
        public synchronized void fail(V3Error error) {
            done.complete(error.result());
        }

        // Each part is dropped on its reader thread, so the number of readers bounds the memory.
        private void read(Parts parts, Runnable release) {
            var _ = context.readPart(() -> parts.read(ResponseMemory.UNLIMITED)).thenAccept(result -> {
                Parts rest = null;
                switch (result) {
                    case Result.Ok<Parts.Next>(Parts.Next next) -> {
                        take(next.part());
                        rest = next.rest();
                    }
                    case Result.Failed<Parts.Next>(V3Error error) -> fail(error);
                }
                if (rest != null && !done.isDone()) {
                    read(rest, release);
                } else {
                    release.run();
                    reading = false;
                    whenReady.run();
                }
            });
        }

        private void take(Part part) {
            take((WatchResponse) part.message());
        }

        private synchronized void take(WatchResponse response) {
            if (response.getCanceled() && response.getCreated()) {
                fail(new V3Error(V3Error.Code.UNKNOWN, response.getCancelReason()));
            } else if (response.getCanceled()) {
                complete();
            }
            for (Event event : response.getEventsList()) {
                if (!done.isDone() && isLast.test(event)) {
                    done.complete(Result.of(true));
                }
            }
        }
    }
}
