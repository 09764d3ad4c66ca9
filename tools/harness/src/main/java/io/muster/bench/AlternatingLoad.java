package io.muster.bench;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/// The same load on several servers in turn, so that other load on the machine affects all of them.
///
/// @param rounds the number of measurements of each server
/// @param length the length of each measurement
/// @param trial the length of a run that only finds the best number of threads
/// @param loneWarmUp the warm-up with one client, whose few requests let a JVM compile late
public record AlternatingLoad(Wrk wrk, int rounds, Duration length, Duration trial, Duration loneWarmUp) {
    private static final int THREADS_MAX = 2;

    /// Measures each server, given by its name and the present address of its leader.
    ///
    /// @param kind `write`, `read` or `quorum-read`
    public Map<String, Figures> measure(String kind, Map<String, Supplier<V2Client>> servers, int clients) {
        Map<String, Integer> threads = new HashMap<>();
        servers.forEach((name, server) -> threads.put(name, fittingThreads(kind, server, clients)));
        Map<String, Figures> cells = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            servers.forEach((name, server) -> cells.computeIfAbsent(name, _ -> new Figures())
                    .add(once(kind, server, clients, threads.getOrDefault(name, 1), length)));
        }
        return cells;
    }

    /// Writes the keys that the load needs, and lets a server compile its code for some kinds of load.
    public void warmUp(V2Client server, Collection<String> kinds, Duration each) {
        Keys.OF_WRK.write(server);
        kinds.forEach(kind -> once(kind, () -> server, 64, THREADS_MAX, each));
    }

    /// Finds the best number of threads for the load generator, which shares the processors with the servers. That
    /// number differs between servers. The trials are also a warm-up for this load.
    private int fittingThreads(String kind, Supplier<V2Client> server, int clients) {
        if (clients == 1) {
            var _ = once(kind, server, 1, 1, loneWarmUp);
            return 1;
        }
        int fitting = 1;
        double most = 0;
        for (int threads = 1; threads <= THREADS_MAX; threads++) {
            double perSecond = once(kind, server, clients, threads, trial).perSecond();
            if (perSecond > most) {
                most = perSecond;
                fitting = threads;
            }
        }
        return fitting;
    }

    private Wrk.Figure once(String kind, Supplier<V2Client> server, int clients, int threads, Duration time) {
        return switch (kind) {
            case "write", "read" -> wrk.run(kind, "", server.get(), clients, threads, time);
            case "quorum-read" -> wrk.run("read", "?quorum=true", server.get(), clients, threads, time);
            default ->
                throw new IllegalArgumentException("unknown kind " + kind + "; there are write, read, quorum-read");
        };
    }
}
