package io.muster.bench.fuzz.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleDeleteRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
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
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends the same random requests to two new servers, and compares the replies.
final class V3Comparison {
    private static final int WATCHES = 8;
    private static final int REQUESTS_SHOWN = 20;

    private final ComparedServer muster;
    private final ComparedServer etcd;
    private final Oracle oracle;
    private final KeyRequests keys;
    private final RandomRequests requests;
    private final List<OpenWatch> watches = new ArrayList<>();
    private final Deque<UserRequest> recent = new ArrayDeque<>();
    private final Map<Deviation, Integer> explained = new EnumMap<>(Deviation.class);
    private final Map<String, Integer> callers = new TreeMap<>();
    private @Nullable String difference;

    private record OpenWatch(UserRequest request, WatchCreateRequest create, WatchRecord muster, WatchRecord etcd) {}

    V3Comparison(V3Channel muster, V3Channel etcd, Oracle oracle, long seed) {
        this.muster = new ComparedServer(muster);
        this.etcd = new ComparedServer(etcd);
        this.oracle = oracle;
        Random random = new Random(seed);
        this.keys = new KeyRequests(random);
        this.requests = new RandomRequests(random, keys, oracle);
    }

    /// Runs operations, and returns the report of the first unexplained difference.
    Optional<String> run(int operations) throws InterruptedException {
        for (int i = 0; i < operations && difference == null; i++) {
            UserRequest request = requests.next();
            if (watches.size() == WATCHES || disturbsWatches(request.message())) {
                finishWatches();
            }
            if (request.message() instanceof WatchRequest watch) {
                watch(request, watch.getCreateRequest());
            } else {
                call(request);
            }
        }
        finishWatches();
        return Optional.ofNullable(difference);
    }

    Map<Deviation, Integer> explained() {
        return explained;
    }

    /// The numbers of calls while auth was enabled, by the kind of client and the outcome.
    Map<String, Integer> callers() {
        return callers;
    }

    // How far a watch has come at a compaction is a race, an alarm would refuse the last writes, and Muster ends a
    // watch that loses its permission.
    private boolean disturbsWatches(Message request) {
        return switch (request) {
            case CompactionRequest _, AlarmRequest _, AuthEnableRequest _, AuthDisableRequest _ -> true;
            case AuthUserDeleteRequest _,
                    AuthUserChangePasswordRequest _,
                    AuthUserRevokeRoleRequest _,
                    AuthRoleDeleteRequest _,
                    AuthRoleGrantPermissionRequest _,
                    AuthRoleRevokePermissionRequest _ -> requests.isAuthEnabled();
            default -> false;
        };
    }

    private V3Channel.Reply call(UserRequest request) throws InterruptedException {
        V3Channel.Reply theirs = etcd.call(request);
        compare(request, muster.call(request), theirs);
        boolean served = theirs instanceof V3Channel.Reply.Response;
        if (requests.isAuthEnabled()) {
            String kind =
                    request.user().isEmpty() ? "anonymous" : request.user().replaceAll("\\d", "");
            callers.merge(kind + (served ? " served" : " rejected"), 1, Integer::sum);
        }
        keys.sawRevision(Normalized.revision(theirs));
        requests.saw(request.message(), served);
        return theirs;
    }

    private void watch(UserRequest request, WatchCreateRequest create) throws InterruptedException {
        var watch = new OpenWatch(request, create, new WatchRecord(muster, request), new WatchRecord(etcd, request));
        compare(request, watch.muster().created(), watch.etcd().created());
        watches.add(watch);
    }

    // A put and a delete of its first key mark the end of each watch's events.
    private void finishWatches() throws InterruptedException {
        Map<OpenWatch, Long> ends = new LinkedHashMap<>();
        for (OpenWatch watch : watches) {
            WatchCreateRequest create = watch.create();
            ByteString key = create.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : create.getKey();
            if (watch.etcd().isOpen()
                    && call(requests.asRoot(PutRequest.newBuilder().setKey(key).build()))
                            instanceof V3Channel.Reply.Response(PutResponse put)) {
                long deleted = Normalized.revision(call(requests.asRoot(
                        DeleteRangeRequest.newBuilder().setKey(key).build())));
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

    private void compare(UserRequest request, V3Channel.Reply musterReply, V3Channel.Reply etcdReply) {
        V3Channel.Reply ours = Normalized.of(request.message(), musterReply, oracle);
        V3Channel.Reply theirs = Normalized.of(request.message(), etcdReply, oracle);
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

    private String report(UserRequest request, V3Channel.Reply ours, V3Channel.Reply theirs) {
        return recent.stream()
                        .map(earlier -> "before:  " + text(earlier) + "\n")
                        .collect(Collectors.joining()) + "request: " + text(request) + "\nmuster:  " + text(ours)
                + "\netcd:    " + text(theirs) + "\n";
    }

    private static String text(UserRequest request) {
        return (request.user().isEmpty() ? "" : "as " + request.user() + ": ") + text(request.message());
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
