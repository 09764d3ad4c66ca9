package io.muster.bench.chaos;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.check.ClientCall;
import io.muster.mvcc.check.EventLog;
import io.muster.mvcc.check.RandomRequests;
import io.muster.mvcc.check.V3Check;
import io.muster.mvcc.check.Watcher;
import io.muster.testing.Eventually;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The v3 clients of one history: transactions, reads, leases, compaction and watches on all members. They begin as
/// soon as the cluster version allows it.
public final class V3Load implements AutoCloseable {
    private static final int PAUSE_MILLIS = 25;
    private static final int LEASE_PAUSE_MILLIS = 150;
    private static final int UPKEEP_PAUSE_MILLIS = 700;
    private static final int RETRY_MILLIS = 200;
    private static final int KEPT_REVISIONS = 200;
    private static final int BLOB_BYTES = 600;
    private static final int ROAMING_WATCHERS = 3;
    private static final int ENOUGH_REVISIONS = 100;
    private static final long NUMBERS_PER_HISTORY = 1_000_000_000;

    private final List<V3Member> members;
    private final Random seeds;
    private final Set<PlantedBug> plants;
    private final Pace pace;
    private final Evidence run;
    private final Workloads starter;
    private final Workloads clients;
    private final Workloads watches;
    private final List<Watcher> watchers = new ArrayList<>();
    private volatile @Nullable V3Evidence evidence;

    /// Starts the clients.
    V3Load(List<String> urls, long seed, Set<PlantedBug> plants, Pace pace, Evidence run) {
        this.members = urls.stream().map(V3Member::new).toList();
        this.seeds = new Random(seed + run.number());
        this.plants = plants;
        this.pace = pace;
        this.run = run;
        this.starter = new Workloads(run.violations());
        this.clients = new Workloads(run.violations());
        this.watches = new Workloads(run.violations());
        starter.begin(this::begin);
    }

    /// Starts clients outside a chaos run.
    public static V3Load start(List<String> urls) {
        return new V3Load(
                urls,
                1,
                Set.of(),
                new Pace(),
                Evidence.begin(0, new Violations(), new OperationCounts(), new WrongClocks()));
    }

    /// Waits until the clients have written this many revisions.
    public void awaitRevisions(int count) {
        Eventually.await(count + " v3 revisions", ChaosCluster.RECOVERY_LIMIT, () -> {
            V3Evidence begun = evidence;
            return begun != null && begun.events().last() - begun.events().base() >= count;
        });
    }

    /// Stops the clients of a healthy cluster, and records the final state of every member.
    ///
    /// @throws IllegalStateException if leases do not expire, or watches do not catch up
    public void finish() {
        awaitRevisions(ENOUGH_REVISIONS);
        starter.close();
        clients.close();
        V3Evidence begun = Objects.requireNonNull(evidence);
        Eventually.await(
                "the expiry of all v3 leases",
                ChaosCluster.RECOVERY_LIMIT,
                () -> members.getFirst().call(RandomRequests.readAll()).response() instanceof RangeResponse all
                        && all.getKvsList().stream().allMatch(key -> key.getLease() == 0));
        long revision = 0;
        for (V3Member member : members) {
            ClientCall read = member.await(RandomRequests.readAll());
            begun.calls().add(read);
            begun.calls().add(member.await(HashKVRequest.getDefaultInstance()));
            revision = Math.max(revision, read.revision());
        }
        long last = revision;
        Eventually.await(
                "all v3 watches to reach revision " + last, ChaosCluster.RECOVERY_LIMIT, () -> watchers.stream()
                        .allMatch(watcher -> watcher.hasReached(last)));
    }

    /// Closes it, and returns the violations.
    public List<String> violations(PrintStream out) {
        close();
        check(out);
        return run.violations().texts();
    }

    /// Adds the violations to those of the run. Call it after [#close].
    void check(PrintStream out) {
        V3Evidence begun = evidence;
        if (begun != null) {
            V3Check check = begun.check();
            check.violations().forEach(text -> run.violations().add("v3: " + text));
            out.println("  v3: " + check.counts());
        }
    }

    /// See [V3Evidence#checkSuccessor].
    void checkSuccessor(String url, long time) {
        V3Evidence begun = evidence;
        if (begun != null) {
            try (V3Member member = new V3Member(url)) {
                begun.checkSuccessor(member, time, run.violations());
            }
        }
    }

    /// May be called repeatedly.
    @Override
    public void close() {
        starter.close();
        clients.close();
        watches.close();
        members.forEach(V3Member::close);
    }

    private void begin(BooleanSupplier ending) throws InterruptedException {
        for (int i = 0; !ending.getAsBoolean(); i++) {
            if (members.get(i % members.size()).call(RandomRequests.readAll()).response()
                    instanceof RangeResponse all) {
                V3Evidence begun = new V3Evidence(all);
                beginWatches(begun);
                beginClients(begun);
                evidence = begun;
                return;
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private void beginWatches(V3Evidence begun) {
        for (V3Member member : members) {
            watchers.add(
                    new Watcher(List.of(RandomRequests.watchAll(begun.events().base() + 1))));
            watches.begin(new V3Watch(watchers.getLast(), List.of(member), true, random(), begun, plants));
        }
        for (int i = 0; i < ROAMING_WATCHERS; i++) {
            watchers.add(new Watcher(RandomRequests.watches(seeds, begun.events())));
            watches.begin(new V3Watch(watchers.getLast(), members, false, random(), begun, plants));
        }
    }

    private void beginClients(V3Evidence begun) {
        EventLog events = begun.events();
        RandomRequests requests = new RandomRequests(events.base(), run.number() * NUMBERS_PER_HISTORY);
        Consumer<ClientCall> record = call -> {
            begun.calls().add(call);
            requests.learn(call);
        };
        for (V3Member member : members) {
            repeat(member, requests::keys, PAUSE_MILLIS, record);
            repeat(member, requests::keys, PAUSE_MILLIS, record);
            repeat(member, requests::read, PAUSE_MILLIS, record);
            repeat(member, requests::lease, LEASE_PAUSE_MILLIS, record);
            repeat(member, V3Load::putBlob, UPKEEP_PAUSE_MILLIS, record);
            // Compaction stays within the event log, so that the log never has a gap.
            repeat(
                    member,
                    random -> requests.upkeep(random, events.last() - (random.nextInt(4) == 0 ? 0 : KEPT_REVISIONS)),
                    UPKEEP_PAUSE_MILLIS,
                    record);
        }
    }

    // Members keep values of this size in blob files.
    private static Message putBlob(Random random) {
        byte[] value = new byte[BLOB_BYTES / 2];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("d/" + random.nextInt(2)))
                .setValue(ByteString.copyFromUtf8(HexFormat.of().formatHex(value)))
                .build();
    }

    private void repeat(V3Member member, Function<Random, Message> requests, int pause, Consumer<ClientCall> record) {
        Random random = random();
        clients.begin(ending -> {
            while (!ending.getAsBoolean()) {
                String fault = run.counts().active();
                ClientCall call = call(member, requests.apply(random));
                record.accept(call);
                if (call.response() != null) {
                    run.counts().acknowledgeV3(fault);
                }
                pace.pause(call.isUnknown() ? RETRY_MILLIS : random.nextInt(2 * pause));
            }
        });
    }

    private ClientCall call(V3Member member, Message request) throws InterruptedException {
        if (plants.contains(PlantedBug.STALE_RANGES)
                && request instanceof RangeRequest range
                && range.getRevision() == 0) {
            ClientCall local =
                    member.call(range.toBuilder().setSerializable(true).build());
            return new ClientCall(request, local.invoked(), local.returned(), local.result());
        }
        return member.call(request);
    }

    private Random random() {
        return new Random(seeds.nextLong());
    }
}
