package io.muster.bench.felt;

import io.muster.bench.table.Table;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// The benchmarks that measure one aspect of the v2 API. The first argument names the benchmark.
public final class V2Bench {
    private V2Bench() {}

    public static void main(String[] args) throws IOException {
        try {
            Table table = new Table(trials(args.length == 0 ? "" : args[0]));
            table.print(Arrays.copyOfRange(args, 1, args.length), System.out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static List<Trial> trials(String name) {
        return switch (name) {
            case "throughput" -> List.of(LoadTrial.throughput());
            case "tls" -> List.of(new TlsCostTrial());
            case "watches" -> List.of(WatchTrial.cost());
            case "operation" -> List.of(new FailoverTrial(), RecoveryTrial.adjustable(), new SnapshotTrial());
            case "etcdctl" -> List.of(EtcdctlTrial.onceAndInLoop());
            default -> throw new IllegalArgumentException("unknown benchmark '" + name + "'");
        };
    }
}
