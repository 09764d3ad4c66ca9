package io.muster.bench.v3;

import io.muster.bench.felt.EtcdctlTrial;
import io.muster.bench.felt.LoadTrial;
import io.muster.bench.felt.TlsTrial;
import io.muster.bench.table.Table;
import io.muster.bench.table.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The benchmark `./muster bench v3`: the speed and capacity of the v3 API, compared with etcd.
public final class V3Bench {
    private V3Bench() {}

    public static void main(String[] args) throws IOException {
        try {
            new Table(trials()).print(args, System.out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static List<Trial> trials() {
        List<Trial> trials = new ArrayList<>();
        trials.add(new KubernetesTrial());
        trials.add(new SteadyTrial());
        trials.add(new CountTrial());
        trials.add(new RestTrial());
        trials.add(new FirstTlsTrial());
        trials.add(new RollingTrial());
        trials.addAll(List.of(NewClusterTrial.values()));
        trials.addAll(List.of(StartTrial.values()));
        trials.add(new DistantTrial());
        trials.add(new RequestTrial());
        trials.add(new EventTrial());
        trials.add(new IdleWatchTrial());
        trials.add(new HugeStoreTrial());
        trials.add(new LargeStoreTrial());
        trials.add(new RestoreTrial());
        trials.add(LoadTrial.v2Writes());
        trials.add(TlsTrial.warm());
        trials.add(EtcdctlTrial.bothApis());
        trials.add(new EmbeddedTrial());
        trials.add(new WorkloadTrial());
        trials.add(new BackupTrial());
        trials.add(new AuditTrial());
        return trials;
    }
}
