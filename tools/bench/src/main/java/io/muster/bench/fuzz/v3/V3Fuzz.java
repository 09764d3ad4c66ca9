package io.muster.bench.fuzz.v3;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import io.muster.grpc.client.V3Channel;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Compares the v3 API with real etcd's.
public final class V3Fuzz {
    private static final int OPERATIONS_PER_REPORT = 10_000;

    private V3Fuzz() {}

    /// Starts both servers, and returns whether they had no unexplained difference.
    public static boolean run(PrintStream out, RealEtcd real, int operations, long seed) throws IOException {
        out.printf("seed %d, %d v3 operations against etcd %s%n", seed, operations, real.version());
        List<String> ours = command(Image.current().program("keyspace-server"), "--compat=3." + real.minor());
        List<String> theirs = command(real.program(), "--logger=zap");
        Path data = Files.createTempDirectory("muster-fuzz-");
        try (StaticCluster member = StaticCluster.start(ours, data.resolve("muster"), 1);
                StaticCluster reference = StaticCluster.start(theirs, data.resolve("etcd"), 1);
                V3Channel muster = V3Channel.plain(member.clientUrl(0), ComparedServer.TIMEOUT);
                V3Channel etcd = V3Channel.plain(reference.clientUrl(0), ComparedServer.TIMEOUT)) {
            return compare(out, new V3Comparison(muster, etcd, new Oracle(real.minor()), seed), operations);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Directories.delete(data);
        }
    }

    // No token expires during a run.
    private static List<String> command(Path program, String flag) {
        return List.of(program.toString(), flag, "--bcrypt-cost=4", "--auth-token-ttl=1000000");
    }

    private static boolean compare(PrintStream out, V3Comparison comparison, int operations)
            throws InterruptedException {
        for (int done = 0; done < operations; done += OPERATIONS_PER_REPORT) {
            if (done > 0) {
                out.printf("%d v3 operations%n", done);
            }
            Optional<String> difference = comparison.run(Math.min(OPERATIONS_PER_REPORT, operations - done));
            if (difference.isPresent()) {
                out.print("the servers respond differently\n" + difference.get());
                return false;
            }
        }
        out.println("calls with authentication enabled: " + comparison.callers());
        out.println("explained differences: " + comparison.explained());
        out.printf("%d v3 operations, no unexplained difference%n", operations);
        return true;
    }
}
