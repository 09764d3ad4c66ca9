package io.muster.etcdctl.v3;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// `make-mirror`: copies the keys at one revision, and then each later revision as a transaction.
final class Mirror {
    // With the largest values, a page must still fit in a member's memory for responses.
    private static final int PAGE_KEYS = 100;
    private static final Duration REPORT_PAUSE = Duration.ofSeconds(30);

    private final Invocation run;
    private final V3Client destination;
    private final ByteString prefix;
    private final ByteString newPrefix;
    private final KeySpan span;
    private final AtomicLong copied = new AtomicLong();

    private Mirror(Invocation run, V3Client destination) {
        Arguments line = run.line();
        this.run = run;
        this.destination = destination;
        this.prefix = GoText.bytes(line.text(ToolCommands.SOURCE_PREFIX));
        ByteString given = GoText.bytes(line.text(ToolCommands.DEST_PREFIX));
        this.newPrefix = given.isEmpty() && !line.isSet(ToolCommands.NO_DEST_PREFIX) ? prefix : given;
        this.span = KeySpan.of(List.of(line.text(ToolCommands.SOURCE_PREFIX)), true, false);
    }

    static ExitCode run(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, 1, "make-mirror takes one destination argument");
        Arguments line = run.line();
        if (line.isSet(ToolCommands.NO_DEST_PREFIX)
                && !line.text(ToolCommands.DEST_PREFIX).isEmpty()) {
            throw Invocation.usage("`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }
        if (line.isSet(ToolCommands.ONCE) && line.isGiven(ToolCommands.FIRST_REV)) {
            throw Invocation.usage("--once and --rev exclude each other; omit one of them");
        }
        List<String> access =
                new ArrayList<>(List.of("--endpoints=" + run.words().getFirst()));
        for (Flag flag : ToolCommands.DEST_ACCESS) {
            if (line.isGiven(flag)) {
                access.add("--" + flag.name().substring("dest-".length()) + "=" + line.text(flag));
            }
        }
        V3Options options = run.options().forOtherCluster(access);
        try (V3Client destination = new V3Client(options, options.endpoints())) {
            Mirror mirror = new Mirror(run, destination);
            Thread reports = Thread.ofPlatform().daemon().start(mirror::report);
            try {
                if (line.isSet(ToolCommands.ONCE)) {
                    var _ = mirror.copyAll();
                    run.printer().line(Long.toString(mirror.copied.get()));
                    run.printer().flush();
                    return ExitCode.OK;
                }
                long first = line.number(ToolCommands.FIRST_REV);
                throw mirror.follow(first > 1 ? first : mirror.copyAll() + 1);
            } finally {
                reports.interrupt();
            }
        }
    }

    /// Returns the revision of the copy.
    private long copyAll() throws CommandFailure, CallFailure, InterruptedException {
        var request = RangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setLimit(PAGE_KEYS);
        while (true) {
            RangeResponse page = run.client().call(request.build(), RangeResponse.class);
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
            for (KeyValue kv : page.getKvsList()) {
                destination.call(put(kv), PutResponse.class);
                copied.incrementAndGet();
            }
            if (!page.getMore()) {
                return request.getRevision();
            }
            request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
        }
    }

    /// Returns why the watch has ended.
    private CommandFailure follow(long from) throws CommandFailure, CallFailure, InterruptedException {
        var request = WatchCreateRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setStartRevision(from);
        try (Watcher watcher = new Watcher(run, request.build())) {
            while (true) {
                WatchResponse response = watcher.next();
                if (response.getCanceled() || response.getCompactRevision() != 0) {
                    return Invocation.failure(ExitCode.BAD_ARGUMENTS, Watcher.reason(response));
                }
                apply(response.getEventsList());
            }
        }
    }

    private void apply(List<Event> events) throws CallFailure, InterruptedException {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < events.size(); i++) {
            KeyValue kv = events.get(i).getKv();
            txn.addSuccess(
                    events.get(i).getType() == Event.EventType.PUT
                            ? RequestOp.newBuilder().setRequestPut(put(kv))
                            : RequestOp.newBuilder()
                                    .setRequestDeleteRange(
                                            DeleteRangeRequest.newBuilder().setKey(renamed(kv))));
            if (i == events.size() - 1
                    || events.get(i + 1).getKv().getModRevision() != kv.getModRevision()
                    || txn.getSuccessCount() == run.line().number(ToolCommands.MAX_TXN_OPS)) {
                destination.call(txn.build(), TxnResponse.class);
                copied.addAndGet(txn.getSuccessCount());
                txn.clear();
            }
        }
    }

    private PutRequest put(KeyValue kv) {
        return PutRequest.newBuilder()
                .setKey(renamed(kv))
                .setValue(kv.getValue())
                .build();
    }

    private ByteString renamed(KeyValue kv) {
        return newPrefix.concat(kv.getKey().substring(prefix.size()));
    }

    private void report() {
        try {
            while (true) {
                Thread.sleep(REPORT_PAUSE);
                run.printer().line(Long.toString(copied.get()));
                run.printer().flush();
            }
        } catch (InterruptedException | CommandFailure e) {
            // The command has ended, or nobody reads its output.
        }
    }
}
