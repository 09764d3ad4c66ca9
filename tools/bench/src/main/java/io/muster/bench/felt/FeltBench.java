package io.muster.bench.felt;

import io.muster.bench.table.Table;
import java.io.IOException;
import java.util.List;

/// The benchmark `./muster bench felt`: latency, startup, memory and throughput, compared with etcd.
public final class FeltBench {
    private FeltBench() {}

    public static void main(String[] args) throws IOException {
        Table table = new Table(List.of(
                WatchTrial.latency(),
                new FreshTrial(),
                EtcdctlTrial.once(),
                RecoveryTrial.fixed(),
                TlsTrial.soonAfterStart(),
                LoadTrial.writesAndReads()));
        try {
            ImageSizes.print(table.print(args, System.out), System.out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }
}
