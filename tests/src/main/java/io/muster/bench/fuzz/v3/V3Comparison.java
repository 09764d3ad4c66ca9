package io.muster.bench.fuzz.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends the same random requests to two new servers, and compares the replies.
final class V3Comparison {
    private static final int WATCHES = 8;
    private static final int REQUESTS_SHOWN = 20;

    private final V3Channel muster;
    private final V3Channel etcd;
    private final KeyRequests keys;
    private final RandomRequests requests;
    private final List<OpenWatch> watches = new ArrayList<>();
    private final Deque<Message> recent = new ArrayDeque<>();
    private final Map<Deviation, Integer> explained = new EnumMap<>(Deviation.class);
    private @Nullable String difference;

    private record OpenWatch(WatchRequest request, WatchRecord muster, WatchRecord etcd) {}

    V3Comparison(V3Channel muster, V3Channel etcd, long seed) {
        this.muster = muster;
        this.etcd = etcd;
        Random random = new Random(seed);
        this.keys = new KeyRequests(random);
        this.requests = new RandomRequests(random, keys);
    }

    /// Runs operations, and returns the report of the first unexplained difference.
    Optional<String> run(int operations) throws InterruptedException {
        for (int i = 0; i < operations && difference == null; i++) {
            Message request = requests.next();
            // How far a watch has come at a compaction is a race, and an alarm would refuse the last writes.
            if (watches.size() == WATCHES || request instanceof CompactionRequest || request instanceof AlarmRequest) {
                finishWatches();
            }
            switch (request) {
                case WatchRequest watch -> watch(watch);
                case LeaseKeepAliveRequest keepAlive ->
                    compare(request, keepAlive(muster, keepAlive), keepAlive(etcd, keepAlive));
                default -> call(request);
            }
        }
        finishWatches();
        return Optional.ofNullable(difference);
    }

    Map<Deviation, Integer> explained() {
        return explained;
    }

    private V3Channel.Reply call(Message request) {
        CompletableFuture<V3Channel.Reply> ours = muster.call(request);
        V3Channel.Reply theirs = etcd.call(request).join();
        compare(request, ours.join(), theirs);
        keys.sawRevision(Normalized.revision(theirs));
        if (request instanceof CompactionRequest compaction && theirs instanceof V3Channel.Reply.Response) {
            keys.sawCompaction(compaction.getRevision());
        }
        return theirs;
    }

    private static V3Channel.Reply keepAlive(V3Channel server, LeaseKeepAliveRequest request)
            throws InterruptedException {
        try (V3Channel.Call call = server.open(request)) {
            return WatchRecord.next(call);
        }
    }

    private void watch(WatchRequest request) throws InterruptedException {
        var watch = new OpenWatch(request, new WatchRecord(muster, request), new WatchRecord(etcd, request));
        compare(request, watch.muster().created(), watch.etcd().created());
        watches.add(watch);
    }

    // A put and a delete of its first key mark the end of each watch's events.
    private void finishWatches() throws InterruptedException {
        Map<OpenWatch, Long> ends = new LinkedHashMap<>();
        for (OpenWatch watch : watches) {
            WatchCreateRequest create = watch.request().getCreateRequest();
            ByteString key = create.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : create.getKey();
            if (watch.etcd().isOpen()
                    && call(PutRequest.newBuilder().setKey(key).build())
                            instanceof V3Channel.Reply.Response(PutResponse put)) {
                long deleted = Normalized.revision(
                        call(DeleteRangeRequest.newBuilder().setKey(key).build()));
                boolean noDelete = create.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
                ends.put(watch, noDelete ? put.getHeader().getRevision() : deleted);
            }
        }
        for (OpenWatch watch : watches) {
            Long end = ends.get(watch);
            if (end != null && difference == null) {
                compare(
                        watch.request(),
                        watch.muster().readUpTo(end),
                        watch.etcd().readUpTo(end));
            }
            watch.muster().close();
            watch.etcd().close();
        }
        watches.clear();
    }

    private void compare(Message request, V3Channel.Reply musterReply, V3Channel.Reply etcdReply) {
        V3Channel.Reply ours = Normalized.of(musterReply);
        V3Channel.Reply theirs = Normalized.of(etcdReply);
        if (theirs instanceof V3Channel.Reply.Status status
                && Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED").contains(status.code())) {
            throw new IllegalStateException("etcd did not respond to " + text(request) + ": " + status.text());
        }
        if (!ours.equals(theirs) && difference == null) {
            Arrays.stream(Deviation.values())
                    .filter(deviation -> deviation.explains(request, ours, theirs, keys.compacted()))
                    .findFirst()
                    .ifPresentOrElse(
                            deviation -> explained.merge(deviation, 1, Integer::sum),
                            () -> difference = report(request, ours, theirs));
        }
        recent.add(request);
        if (recent.size() > REQUESTS_SHOWN) {
            recent.remove();
        }
    }

    private String report(Message request, V3Channel.Reply ours, V3Channel.Reply theirs) {
        return recent.stream()
                        .map(earlier -> "before:  " + text(earlier) + "\n")
                        .collect(Collectors.joining()) + "request: " + text(request) + "\nmuster:  " + text(ours)
                + "\netcd:    " + text(theirs) + "\n";
    }

    private static String text(V3Channel.Reply reply) {
        return switch (reply) {
            case V3Channel.Reply.Response response -> text(response.message());
            case V3Channel.Reply.Status status -> status.code() + " " + status.text();
        };
    }

    private static String text(Message message) {
        String fields = TextFormat.printer().emittingSingleLine(true).printToString(message);
        return message.getClass().getSimpleName() + " " + fields.replaceAll("(\"[^\"]{40})[^\"]{100,}\"", "$1...\"");
    }
}
