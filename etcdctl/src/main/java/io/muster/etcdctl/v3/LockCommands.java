package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.net.Deadline;
import io.muster.grpc.Code;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// `lock` and `elect`, with the keys of etcd's Go client: each contender writes `NAME/LEASE`, and the oldest key wins.
public final class LockCommands {
    private static final long DEFAULT_TTL = 60;

    private interface Holder {
        ExitCode use(LeaseSession session, RangeResponse own) throws CommandFailure, InterruptedException;
    }

    private LockCommands() {}

    static ExitCode lock(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, Integer.MAX_VALUE, "lock takes a lock name argument and an optional command to execute");
        String name = run.words().getFirst();
        List<String> program = run.words().subList(1, run.words().size());
        if (!program.isEmpty()) {
            GoText.requireText(String.join(" ", run.words()), "the lock's name, the program and its arguments");
        }
        long ttl = run.line().number(StandardCommands.TTL);
        catchSignals(run);
        return whileHeld(run, null, ttl > 0 ? ttl : DEFAULT_TTL, (session, own) -> {
            if (program.isEmpty()) {
                return hold(run, session, own, "session expired");
            }
            Map<String, String> variables = Map.of(
                    "ETCD_LOCK_KEY", GoText.text(own.getKvs(0).getKey()),
                    "ETCD_LOCK_REV", Long.toString(own.getHeader().getRevision()));
            ExitCode status = run.host().supervise(program, variables, "the lock " + name, session);
            if (status.number() != 0) {
                throw Invocation.failure(status, "exit status " + status.number());
            }
            return status;
        });
    }

    static ExitCode elect(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, 2, "elect takes one election name argument and an optional proposal argument");
        boolean listen = run.line().isSet(StandardCommands.LISTEN);
        if (listen == (run.words().size() == 2)) {
            throw Invocation.usage(listen ? "proposal given but -l is set" : "no proposal argument but -l not set");
        }
        catchSignals(run);
        if (listen) {
            return observe(run);
        }
        return whileHeld(
                run,
                run.words().get(1),
                DEFAULT_TTL,
                (session, own) -> hold(run, session, own, "elect: session expired"));
    }

    /// Prints the leader's value, like v2's `elect NAME`.
    public static ExitCode showLeader(Invocation run) throws CommandFailure, InterruptedException {
        RangeResponse oldest;
        try {
            var request = contenders(run).setSortOrder(RangeRequest.SortOrder.ASCEND);
            oldest = run.client().call(request.build(), RangeResponse.class);
        } catch (CallFailure e) {
            throw e.asFailure();
        }
        if (oldest.getKvsCount() == 0) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR, "nobody leads " + run.words().getFirst() + ": add a value to stand for it");
        }
        run.printer().bytes(oldest.getKvs(0).getValue());
        return ExitCode.OK;
    }

    // Until the prompt for a password is over, a signal must end the process.
    private static void catchSignals(Invocation run) throws CommandFailure {
        var _ = run.client();
        run.host().catchSignals();
    }

    /// @param proposal null for a lock
    private static ExitCode whileHeld(Invocation run, @Nullable String proposal, long ttl, Holder holder)
            throws CommandFailure, CallFailure {
        ByteString value = proposal == null ? ByteString.EMPTY : GoText.bytes(proposal);
        boolean warned = false;
        try {
            while (true) {
                // The lease comes before the v2 lock, so that v2 is not probed until a member responds.
                try (FirstLock first = run.host().firstLock(run, proposal, ttl);
                        LeaseSession session = LeaseSession.grant(run.client(), ttl)) {
                    first.acquire();
                    if (!session.loss().isEmpty()) {
                        continue;
                    }
                    RangeResponse own = Objects.requireNonNull(acquire(run, session, value, Deadline.NONE));
                    if (first.protects(session)) {
                        return holder.use(session, own);
                    }
                } catch (CallFailure e) {
                    // etcdctl 3 waits for the cluster without limit.
                    if (!e.isTransient() || e.lacksV3() || run.options().hasTimeout()) {
                        throw e;
                    }
                    if (!warned) {
                        warned = true;
                        run.host().printError("waiting for a member: " + e.text());
                    }
                    Thread.sleep(CommandRetries.PAUSE);
                }
            }
        } catch (InterruptedException e) {
            throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "context canceled");
        }
    }

    /// Writes the contender's key, and returns it once all older ones are gone; null after the deadline.
    static @Nullable RangeResponse acquire(Invocation run, LeaseSession session, ByteString value, Deadline end)
            throws CommandFailure, CallFailure, InterruptedException {
        V3Client client = run.client();
        ByteString key = contenders(run).getKey().concat(GoText.bytes(Long.toHexString(session.id())));
        var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(session.id());
        long created = client.call(put.build(), PutResponse.class).getHeader().getRevision();
        RangeRequest predecessor = contenders(run)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(created - 1)
                .build();
        while (true) {
            RangeResponse older = client.call(predecessor, RangeResponse.class);
            if (older.getKvsCount() == 0) {
                break;
            }
            if (end.hasPassed()) {
                return null;
            }
            if (!end.limited()) {
                awaitDeletion(run, older.getKvs(0).getKey(), older.getHeader().getRevision());
            } else {
                // A watch has no time limit.
                Thread.sleep(CommandRetries.PAUSE);
            }
        }
        RangeResponse own = client.call(RangeRequest.newBuilder().setKey(key).build(), RangeResponse.class);
        if (own.getKvsCount() == 0 || !session.loss().isEmpty()) {
            throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "session is expired");
        }
        return own;
    }

    // Also returns after a compaction, since the caller looks again.
    private static void awaitDeletion(Invocation run, ByteString key, long after)
            throws CommandFailure, CallFailure, InterruptedException {
        var request = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setStartRevision(after)
                .addFilters(WatchCreateRequest.FilterType.NOPUT);
        try (Watcher watcher = new Watcher(run, request.build())) {
            WatchResponse response;
            do {
                response = watcher.next();
            } while (response.getEventsCount() == 0 && !response.getCanceled());
            if (response.getCanceled() && response.getCompactRevision() == 0) {
                throw Invocation.failure(ExitCode.BAD_ARGUMENTS, Watcher.reason(response));
            }
        }
    }

    // A signal is the regular way to release.
    private static ExitCode hold(Invocation run, LeaseSession session, RangeResponse own, String expired)
            throws CommandFailure {
        KvCommands.print(run.printer(), own);
        run.printer().flush();
        var changed = new Semaphore(0);
        var _ = session.removed().thenRun(changed::release);
        try {
            while (session.loss().isEmpty()) {
                var _ = changed.tryAcquire(session.untilDoubt().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            return ExitCode.OK;
        }
        throw Invocation.failure(ExitCode.BAD_ARGUMENTS, expired);
    }

    private static ExitCode observe(Invocation run) throws CommandFailure, CallFailure {
        RangeRequest.Builder oldest = contenders(run).setSortOrder(RangeRequest.SortOrder.ASCEND);
        try {
            RangeResponse first = run.client().call(oldest.build(), RangeResponse.class);
            long shown = announce(run, first, 0);
            var changes = WatchCreateRequest.newBuilder()
                    .setKey(oldest.getKey())
                    .setRangeEnd(oldest.getRangeEnd())
                    .setStartRevision(first.getHeader().getRevision() + 1);
            try (Watcher watcher = new Watcher(run, changes.build())) {
                for (WatchResponse next = watcher.next(); !next.getCanceled(); next = watcher.next()) {
                    for (Event event : next.getEventsList()) {
                        shown = announce(
                                run, leaderAt(run, oldest, event.getKv().getModRevision()), shown);
                    }
                }
            }
        } catch (InterruptedException e) {
            return ExitCode.OK;
        }
        throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "elect: observer lost");
    }

    private static RangeResponse leaderAt(Invocation run, RangeRequest.Builder oldest, long revision)
            throws CommandFailure, CallFailure, InterruptedException {
        try {
            return run.client().call(oldest.setRevision(revision).build(), RangeResponse.class);
        } catch (CallFailure e) {
            // After a compaction, the following events still tell of the current leader.
            if (e.code() != Code.OUT_OF_RANGE) {
                throw e;
            }
            return run.client().call(oldest.clearRevision().build(), RangeResponse.class);
        }
    }

    /// Prints a new leader or proclamation, and returns the revision of the last one printed.
    private static long announce(Invocation run, RangeResponse leader, long shown) throws CommandFailure {
        if (leader.getKvsCount() == 0 || leader.getKvs(0).getModRevision() == shown) {
            return shown;
        }
        KvCommands.print(
                run.printer(), leader.toBuilder().clearMore().clearCount().build());
        run.printer().flush();
        return leader.getKvs(0).getModRevision();
    }

    /// A request for one contender, by age.
    private static RangeRequest.Builder contenders(Invocation run) {
        KeySpan span = KeySpan.prefix(run.bytes(0).concat(GoText.bytes("/")));
        return RangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setLimit(1);
    }
}
