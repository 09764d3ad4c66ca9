package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// One run in a prepared cluster, whose clients share locks, elections and a queue by `etcdctl`.
final class RecipesRun {
    private static final int RESOURCES = 64;
    private static final int LIGHT_RESOURCES = 12;
    private static final int USERS_EACH = 2;
    private static final int TAKERS = 12;
    private static final int ENOUGH_HAND_OVERS = 1_000;
    private static final int ENOUGH_VALUES = 100;
    private static final int LONG_HOLDS_MAX = 50;

    private final PrintStream out;
    private final ChaosOptions options;
    private final ChaosCluster cluster;
    private final Violations violations;
    private final LockEvidence locks;
    private final QueueCheck queue;
    private final LogInspection inspection;
    private final FaultRounds faults;
    private final List<FencedResource> resources = new ArrayList<>();

    RecipesRun(PrintStream out, ChaosOptions options, ChaosCluster cluster) {
        this.out = out;
        this.options = options;
        this.cluster = cluster;
        this.violations = cluster.violations();
        this.queue = new QueueCheck(violations);
        this.locks = LockEvidence.begin(cluster.clocks(), violations);
        this.inspection = new LogInspection(cluster, violations);
        this.faults = new FaultRounds(out, options, cluster, locks.counts(), inspection);
        for (int i = 0; i < (options.light() ? LIGHT_RESOURCES : RESOURCES); i++) {
            String verb = i % 4 == 3 ? "elect" : "lock";
            resources.add(new FencedResource(List.of(verb, "--ttl", "3", "r" + i), violations));
        }
    }

    /// Runs to the end, and prints the report.
    ///
    /// @return the exit code
    int toItsEnd() throws Exception {
        faults.startCluster();
        Workloads takers = new Workloads(violations);
        try {
            workUnderFaults(takers);
            awaitEmptyQueue();
        } catch (IllegalStateException e) {
            violations.add("the group does not recover: " + e.getMessage());
        } finally {
            takers.endWithin(Duration.ZERO);
            inspection.after("the end");
        }
        return report();
    }

    private void workUnderFaults(Workloads takers) throws InterruptedException {
        try (Workloads users = new Workloads(violations)) {
            // One after the other: all at once would keep cold members from electing a leader.
            for (int i = 0; i < resources.size(); i++) {
                for (int j = 0; j < USERS_EACH; j++) {
                    users.begin(lockUser(i + j * resources.size()));
                }
                FencedResource resource = resources.get(i);
                Eventually.await(
                        "the first hand-over of " + resource,
                        ChaosCluster.RECOVERY_LIMIT,
                        () -> resource.handOvers() > 0);
            }
            users.begin(new FailingHolder(lockUser(0), random(-1), locks));
            for (int i = 0; i < cluster.size(); i++) {
                users.begin(queueUser(i)::push);
            }
            for (int i = 0; i < TAKERS; i++) {
                takers.begin(queueUser(i)::pop);
            }
            takers.begin(queueUser(0)::die);
            if (options.plants(PlantedBug.LOST_KEYS)) {
                users.begin(new KeyLoss(calls(0), "/locks/r0", false));
                users.begin(new KeyLoss(calls(1), "/queues/" + QueueUser.QUEUE, true));
            }
            faults.bring(ENOUGH_HAND_OVERS, _ -> {});
            if (options.plants(PlantedBug.LOST_KEYS)) {
                holdUntilTheLossShows();
            }
        }
    }

    // A lost lock shows only while it is held, and most holders release theirs at once.
    private void holdUntilTheLossShows() throws InterruptedException {
        LockUser user = lockUser(0);
        for (int n = 0; n < LONG_HOLDS_MAX && violations.texts().stream().noneMatch(RecipesRun::isLostLock); n++) {
            user.take("long-holder-" + n, Duration.ofSeconds(3));
        }
    }

    private static boolean isLostLock(String violation) {
        return violation.startsWith("two holders at a time");
    }

    private void awaitEmptyQueue() {
        EtcdctlCalls etcdctl = calls(0);
        Eventually.await("the queue to be empty", ChaosCluster.RECOVERY_LIMIT, () -> {
            List<String> left = new ArrayList<>();
            // A failed push leaves a directory for a while.
            return etcdctl.run(left::add, List.of("ls", "-p", "--quorum", "/queues/" + QueueUser.QUEUE))
                            .succeeded()
                    && left.stream().allMatch(key -> key.endsWith("/"));
        });
        queue.judge();
    }

    private int report() {
        locks.counts().print(out, faults.kinds(), "hand-overs");
        long handOvers = resources.stream().mapToLong(FencedResource::handOvers).sum();
        out.println(handOvers + " hand-overs of " + resources.size() + " locks and elections; " + locks.told());
        out.println(queue.told());
        out.println(inspection.counts());
        List<String> shortcomings = new ArrayList<>();
        if (locks.counts().met() < ENOUGH_HAND_OVERS) {
            shortcomings.add("only " + locks.counts().met() + " hand-overs met a fault, not " + ENOUGH_HAND_OVERS);
        }
        if (queue.taken() < ENOUGH_VALUES || locks.failures().sum() == 0) {
            shortcomings.add(
                    "only " + queue.taken() + " values were taken, and " + locks.failures() + " holders failed");
        }
        return violations.print(out, shortcomings);
    }

    private LockUser lockUser(int number) {
        return new LockUser(
                "user" + number, calls(number), resources.get(number % resources.size()), random(number), locks);
    }

    private QueueUser queueUser(int number) {
        return new QueueUser("client" + number, calls(number), random(1_000 + number), queue);
    }

    // Each begins with another member.
    private EtcdctlCalls calls(int number) {
        List<String> endpoints = new ArrayList<>(
                cluster.members().stream().map(member -> member.client().base()).toList());
        Collections.rotate(endpoints, number);
        return new EtcdctlCalls(endpoints);
    }

    private Random random(int client) {
        return new Random(options.seed() * 10_000 + client);
    }
}
