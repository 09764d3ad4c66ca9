package io.muster.etcdctl.training;

import com.google.protobuf.ByteString;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.MoveLeaderRequest;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;

/// Puts a recorded member under load, first as the leader and then as a follower, and stops it.
final class CacheTraining {
    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);
    // A slow machine gets a smaller profile instead of a longer installation.
    private static final Duration PHASE_LIMIT = Duration.ofSeconds(15);
    private static final int CLIENTS = 8;
    private static final int ROUNDS = 125;
    private static final int ROUNDS_PER_LIST = 64;

    private final TrainedCluster cluster;
    private final SSLContext tls;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private int clients;

    private CacheTraining(TrainedCluster cluster) throws UnusableTls {
        this.cluster = cluster;
        this.tls = new TlsFiles(null, null, List.of()).unverifiedContext();
    }

    /// Runs the training, and exits with 1 if it fails.
    ///
    /// @param args an empty directory, the program of a member, and the command of a recorded one
    public static void main(String[] args) throws InterruptedException {
        try (TrainedCluster cluster = new TrainedCluster(Path.of(args[0]))) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            cluster.start(List.of(args).subList(2, args.length));
            cluster.start(List.of(args[1]));
            CacheTraining training = new CacheTraining(cluster);
            for (int leader = 0; leader < TrainedCluster.SIZE; leader++) {
                training.elect(leader);
                training.load();
            }
            cluster.finishRecording();
        } catch (IOException | UnusableTls | ExecutionException | IllegalStateException e) {
            System.err.println("the training has failed: " + e.getMessage());
            System.exit(1);
        }
    }

    private void elect(int member) throws InterruptedException {
        long end = System.nanoTime() + START_LIMIT.toNanos();
        try (V3Channel wanted = connect(member, false);
                V3Channel other = connect(1 - member, false)) {
            while (System.nanoTime() - end < 0) {
                cluster.requireAlive();
                if (wanted.call(StatusRequest.getDefaultInstance()).join()
                                instanceof V3Channel.Reply.Response(StatusResponse status)
                        && status.getLeader() != 0) {
                    long id = status.getHeader().getMemberId();
                    if (status.getLeader() == id) {
                        return;
                    }
                    var _ = other.call(MoveLeaderRequest.newBuilder()
                                    .setTargetID(id)
                                    .build())
                            .join();
                }
                Thread.sleep(POLL);
            }
        }
        throw new IllegalStateException("no leader within " + START_LIMIT.toSeconds() + " s");
    }

    private void load() throws InterruptedException, ExecutionException {
        long end = System.nanoTime() + PHASE_LIMIT.toNanos();
        List<Callable<Boolean>> all = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int number = clients++;
            all.add(() -> runClient(number, end));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Boolean> client : threads.invokeAll(all)) {
                var _ = client.get();
            }
        }
    }

    // One client in four uses TLS, and one the other member. Half of them watch their own keys.
    private boolean runClient(int number, long end) throws IOException, InterruptedException {
        int member = number % 4 == 3 ? 1 : 0;
        try (V3Channel channel = connect(member, number % 4 == 2)) {
            TrainingClient client = new TrainingClient(channel, http, cluster.clientUrl(member, false), number);
            TrainingLists lists = new TrainingLists(channel, number);
            if (number % CLIENTS < CLIENTS / 2) {
                watch(channel, TrainingClient.PREFIX + number + "/", number % 2 == 0);
            }
            for (int round = 0; round < ROUNDS && System.nanoTime() - end < 0; round++) {
                client.round();
                if (round % ROUNDS_PER_LIST == number % CLIENTS) {
                    lists.run();
                }
            }
        }
        return true;
    }

    /// Reads events until the channel is closed.
    private static void watch(V3Channel channel, String prefix, boolean prevKv) throws InterruptedException {
        V3Channel.Call call = channel.open(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                        .setPrevKv(prevKv))
                .build());
        Thread.ofPlatform().daemon().start(() -> {
            try (call) {
                while (call.next(TrainingClient.TIMEOUT).orElse(null) instanceof V3Channel.Reply.Response) {
                    // Only the member's work matters.
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private V3Channel connect(int member, boolean withTls) {
        Duration limit = TrainingClient.TIMEOUT;
        return new V3Channel(new EtcdAccess(
                List.of(cluster.clientUrl(member, withTls)),
                () -> tls,
                null,
                new EtcdAccess.Limits(limit, limit, limit, limit)));
    }
}
