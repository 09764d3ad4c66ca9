package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The planted bug that keys disappear: one of a directory after the other.
///
/// @param newest whether the last one goes first
record KeyLoss(EtcdctlCalls etcdctl, String directory, boolean newest) implements Workload {
    private static final int PAUSE_MILLIS = 50;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        while (!ending.getAsBoolean()) {
            List<String> keys = new ArrayList<>();
            etcdctl.run(keys::add, List.of("ls", "--sort", directory));
            if (!keys.isEmpty()) {
                etcdctl.run(_ -> {}, List.of("rm", newest ? keys.getLast() : keys.getFirst()));
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }
}
