package io.muster.bench.chaos;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// The load of a run: clients that use all members at once until they are stopped. Each is a virtual thread, and
/// does one thing at a time.
final class Load implements AutoCloseable {
    /// The directory of all keys of a run. A watch on it misses no index.
    static final String FOLDER = "/chaos";

    private static final int CLIENTS_EACH = 3;
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_LIMIT)
            // saves several thread switches per request
            .executor(Runnable::run)
            .build();
    private final Workloads clients;

    private Load(Evidence evidence) {
        this.clients = new Workloads(evidence.violations());
    }

    /// Starts the clients.
    ///
    /// @param options their seed determines the operations of each client, but not the results
    static Load start(List<ChaosMember> cluster, ChaosOptions options, Pace pace, Evidence evidence) {
        Load load = new Load(evidence);
        List<MemberClient> members = new ArrayList<>();
        for (ChaosMember member : cluster) {
            MemberClient client =
                    new MemberClient(load.http, member.number(), member.client().base());
            members.add(client);
            int seed = 100 + 10 * member.number();
            load.clients.begin(new LocalReads(client, member::starts, random(options, seed), pace, evidence));
            load.clients.begin(new WorkQueue(member.number(), client, random(options, seed + 1), pace, evidence));
        }
        for (int i = 0; i < members.size() * CLIENTS_EACH; i++) {
            KeyClient client = new KeyClient(members.get(i % members.size()), options.plants(PlantedBug.STALE_READS));
            load.clients.begin(new SharedKeys(i, client, random(options, i), pace, evidence));
        }
        BurstClients bursts = new BurstClients(members, random(options, -2), pace, evidence);
        load.clients.begin(bursts);
        load.clients.begin(bursts::storeLargeValues);
        load.clients.begin(new ExpiringKeys(
                members, random(options, -1), options.plants(PlantedBug.ETERNAL_KEYS), pace, evidence));
        return load;
    }

    /// Stops the clients after their current operations.
    @Override
    public void close() {
        clients.close();
        http.shutdownNow();
    }

    private static Random random(ChaosOptions options, int client) {
        return new Random(options.seed() * 1_000 + client);
    }
}
