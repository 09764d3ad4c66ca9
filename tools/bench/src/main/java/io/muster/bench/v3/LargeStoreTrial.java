package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import io.muster.bench.Directories;
import io.muster.bench.table.Row;
import io.muster.bench.table.Stage;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.MemberAddRequest;
import io.muster.grpc.v3.MemberAddResponse;
import io.muster.grpc.v3.MemberRemoveRequest;
import io.muster.grpc.v3.MemberRemoveResponse;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three members with 2 GB: they restart, a fourth joins, and 90 % of the data is compacted away.
final class LargeStoreTrial implements V3Trial {
    private static final int KEYS = 2_000_000;
    private static final int RESTARTS = 3;
    private static final int WRITERS = 8;
    private static final int WARM_UP_SECONDS = 45;
    /// Includes the defragmentation, which reads all values from disk.
    private static final int SECONDS_AFTER_COMPACTION = 150;
    /// The ranges of keys that begin with the same three hexadecimal digits.
    private static final int RANGES = 4096;
    /// An fsync of one block that takes longer counts as a stall of the disk.
    private static final Duration STALL = Duration.ofMillis(50);

    private static final Row RESTART = Row.lower("restart", "restart of three members with 2 GB, s");
    private static final Row JOIN = Row.lower("join", "a member joins 2 GB under writes, s");
    private static final Row ELECTIONS = Row.lower("join-elections", "  elections");
    private static final Row WAIT = Row.lower("compact-wait", "compacting 90 % of 2 GB: slowest write, ms");
    private static final Row P99 = Row.lower("compact-p99", "  p99 latency, ms");
    private static final Row FSYNC = Row.lower("compact-fsync", "  slowest fsync of an unrelated file, ms");
    private static final Row NET = Row.lower("compact-net", "  slowest write without the disk's stalls, ms");
    private static final Row FAILED = Row.lower("compact-failed", "  failed writes");
    private static final Row BEFORE = Row.lower("compact-before", "  data directory before, MB");
    private static final Row AFTER = Row.lower("compact-after", "  data directory 150 s after, without defrag, MB");

    @Override
    public List<Row> rows() {
        return List.of(RESTART, JOIN, ELECTIONS, WAIT, P99, FSYNC, NET, FAILED, BEFORE, AFTER);
    }

    @Override
    public List<String> options() {
        return List.of(SizedStore.SCALE);
    }

    @Override
    public void run(Stage stage) throws IOException {
        stage.alternate(1, (peer, command, folder) -> {
            boolean isEtcd = peer.startsWith("etcd");
            List<String> server = isEtcd ? with(command, "--quota-backend-bytes=8000000000") : command;
            // An entry has 100 puts, so this leaves etcd as much log to replay as its default does with single puts.
            try (var store = SizedStore.start(isEtcd ? with(server, "--snapshot-count=1000") : server, folder, 3)) {
                store.fill(stage, peer, SizedStore.scaled(stage, KEYS));
                stage.results().add(BEFORE, peer, store.diskMegabytes());
                store.cluster().become(server);
                stage.progress("restarting " + peer);
                for (int i = 0; i < (stage.wants(RESTART) ? RESTARTS : 1); i++) {
                    stage.results().add(RESTART, peer, store.restart());
                }
                Writers writers = new Writers(store);
                if (stage.wants(JOIN, ELECTIONS)) {
                    writers.until(after(WARM_UP_SECONDS));
                    stage.progress("adding a member to " + peer);
                    join(stage, peer, server, writers);
                }
                if (stage.wants(WAIT, P99, FSYNC, NET, FAILED, AFTER)) {
                    // A virtual machine that returns this cache to its host stalls its disk meanwhile.
                    store.evict();
                    // The leader deletes the snapshot that it sent only after further writes.
                    writers.until(after(WARM_UP_SECONDS));
                    compact(stage, peer, writers);
                }
            }
        });
    }

    private record Writers(SizedStore store) {
        void until(CompletableFuture<?> end) throws IOException {
            until(end, new Timeline());
        }

        Load.Result until(CompletableFuture<?> end, Timeline calls) throws IOException {
            KeySet keys = new KeySet(1000, 256);
            Load.Result result = Load.run(
                    store.leaderUrl(), WRITERS, () -> new TimedClient(keys.putter(), calls), () -> !end.isDone());
            end.join();
            return result;
        }
    }

    private static void join(Stage stage, String peer, List<String> server, Writers writers) throws IOException {
        SizedStore store = writers.store();
        int port = Ports.free(2);
        String clientUrl = "http://127.0.0.1:" + port;
        String peerUrl = "http://127.0.0.1:" + (port + 1);
        long term = Calls.header(store.leaderUrl()).getRaftTerm();
        var add = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build();
        MemberAddResponse added = Calls.call(store.leaderUrl(), add, MemberAddResponse.class);
        String members = added.getMembersList().stream()
                .map(member -> (member.getName().isEmpty() ? "new" : member.getName()) + "=" + member.getPeerURLs(0))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(server);
        command.addAll(List.of("--name=new", "--data-dir=new", "--initial-cluster-state=existing"));
        command.addAll(List.of("--listen-client-urls=" + clientUrl, "--advertise-client-urls=" + clientUrl));
        command.addAll(List.of("--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl));
        command.add("--initial-cluster=" + members);
        long start = System.nanoTime();
        try (var member = ServerProcess.start("new", store.folder(), Map.of(), command)) {
            writers.until(CompletableFuture.runAsync(() -> Calls.awaitServing(member, clientUrl)));
            stage.results().add(JOIN, peer, (System.nanoTime() - start) / 1e9);
            long terms = Calls.header(store.leaderUrl()).getRaftTerm() - term;
            stage.results().add(ELECTIONS, peer, (double) terms);
            var remove =
                    MemberRemoveRequest.newBuilder().setID(added.getMember().getID());
            Eventually.await("the removal of the new member", Duration.ofMinutes(1), () -> Calls.call(
                            store.leaderUrl(), remove.build(), MemberRemoveResponse.class)
                    .hasHeader());
        }
        Directories.delete(store.folder().resolve("new"));
    }

    // The keys that stay were written among the others, so no file is garbage as a whole.
    private static void compact(Stage stage, String peer, Writers writers) throws IOException {
        String url = writers.store().leaderUrl();
        stage.progress("deleting 90 % of the keys of " + peer);
        var deletions = IntStream.range(0, RANGES)
                .filter(range -> range % 10 != 0)
                .mapToObj(range -> "/bench/%03x".formatted(range))
                .map(prefix -> DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                        .build());
        if (Load.run(url, 1, () -> Calls.sending(deletions.iterator()), () -> true)
                        .failed()
                > 0) {
            throw new IllegalStateException(peer + " rejected a deletion");
        }
        writers.until(after(5));
        stage.progress("compacting " + peer);
        var request = CompactionRequest.newBuilder()
                .setRevision(Calls.header(url).getRevision())
                .setPhysical(true);
        var end = CompletableFuture.runAsync(() -> Calls.call(url, request.build(), CompactionResponse.class))
                .thenCompose(_ -> after(SECONDS_AFTER_COMPACTION));
        var probe = FsyncProbe.until(end, writers.store().folder().resolve("probe"));
        Timeline calls = new Timeline();
        Load.Result writes = writers.until(end, calls);
        Timeline fsyncs = probe.join();
        stage.results().add(WAIT, peer, writes.slowest().toNanos() / 1e6);
        stage.results().add(P99, peer, writes.p99().toNanos() / 1e6);
        stage.results().add(FSYNC, peer, fsyncs.longest().toNanos() / 1e6);
        Duration net = calls.longestWithout(fsyncs.longerThan(STALL));
        stage.results().add(NET, peer, net.toNanos() / 1e6);
        stage.results().add(FAILED, peer, (double) writes.failed());
        stage.results().add(AFTER, peer, writers.store().diskMegabytes());
    }

    private static CompletableFuture<Boolean> after(int seconds) {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, seconds, TimeUnit.SECONDS);
    }

    private static List<String> with(List<String> command, String flag) {
        return Stream.concat(command.stream(), Stream.of(flag)).toList();
    }
}
